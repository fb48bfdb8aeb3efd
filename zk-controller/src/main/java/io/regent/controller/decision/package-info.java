/** What the pure core produces: a decision, and its commits of ZooKeeper writes and announcements to brokers. */
package io.regent.controller.decision;
