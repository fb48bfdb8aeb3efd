/** What a drill sees of a cluster from outside: its metadata, its controller, and closed connections. */
package io.regent.lab.drill.observe;
