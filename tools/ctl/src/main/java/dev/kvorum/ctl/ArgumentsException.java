package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;

/// Words or flags that a command cannot do with.
final class ArgumentsException extends ToolException {
  private static final long serialVersionUID = 1L;

  ArgumentsException(String message) {
    super(ExitStatus.BAD_ARGUMENTS, message);
  }
}
