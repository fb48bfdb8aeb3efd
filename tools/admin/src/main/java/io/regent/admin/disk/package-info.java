/** A broker's properties and log directories, as commands on its host read, lock and change them. */
package io.regent.admin.disk;
