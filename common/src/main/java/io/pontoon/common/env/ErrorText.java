package io.pontoon.common.env;

import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;

/**
 * What went wrong, most often with a file, in words: Java's own messages are often only the file's
 * name.
 */
public final class ErrorText {
  private ErrorText() {}

  public static String of(Exception failure) {
    return switch (failure) {
      case FileAlreadyExistsException e -> e.getFile() + " is in the way";
      case FileSystemException e -> FileFailure.reason(e);
      default -> failure.getMessage() == null ? failure.toString() : failure.getMessage();
    };
  }
}
