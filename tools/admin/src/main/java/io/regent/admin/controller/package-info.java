/** This package shows the active controller and its standbys, follows elections, and hands the role over. */
package io.regent.admin.controller;
