package io.pontoon.common.env;

import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** What went wrong with a file, in words: Java's own messages are often only the file's name. */
public final class FileFailure {
  private FileFailure() {}

  /** Why, without the file's name. */
  public static String reason(FileSystemException failure) {
    return switch (failure) {
      case AccessDeniedException e -> "permission denied";
      case NoSuchFileException e -> "no such file";
      case FileAlreadyExistsException e -> "a file of another type has this name";
      default -> failure.getReason() == null ? failure.toString() : failure.getReason();
    };
  }

  /** The file and the reason, or the failure's own message when it is of no file. */
  public static String describe(Exception failure) {
    return failure instanceof FileSystemException e && e.getFile() != null
        ? e.getFile() + ": " + reason(e)
        : failure.getMessage();
  }
}
