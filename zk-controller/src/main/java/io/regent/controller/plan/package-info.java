/** The planner: from a layout of replicas and a goal to the moves that reach it. Pure; it runs on no thread of the controller. */
package io.regent.controller.plan;
