package io.pontoon.common.env;

import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;

/**
 * What went wrong, most often with a file, in words: Java's own messages are often only the file's
 * name.
 */
public final class ErrorText {
  private ErrorText() {}

  /** Why a port cannot be bound, without the system call and errno that Netty puts first. */
  public static String ofBind(Throwable failure) {
    String text = failure.getMessage() == null ? "unknown host" : failure.getMessage();
    return text.replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "");
  }

  public static String of(Exception failure) {
    return switch (failure) {
      case FileAlreadyExistsException e -> e.getFile() + " is in the way";
      case FileSystemException e -> FileFailure.reason(e);
      default -> failure.getMessage() == null ? failure.toString() : failure.getMessage();
    };
  }
}
