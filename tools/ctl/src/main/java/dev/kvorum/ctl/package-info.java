/// `etcdctl`: what a cluster's users and operators do from a shell.
///
/// Start at [Main], which has the list of commands and sends each to its class. A command checks its words, asks the
/// cluster through its [Session], and shows the answer by the session's [Display]. Answers stay as they were encoded:
/// a [Message] reads single fields, and [Json] prints whole ones by their [Shape].
@NullMarked
package dev.kvorum.ctl;

import org.jspecify.annotations.NullMarked;
