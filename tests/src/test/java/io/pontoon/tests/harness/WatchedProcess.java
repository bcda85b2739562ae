package io.pontoon.tests.harness;

import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** A process that tells the {@link DeathWatch} when a test ends it. */
@NullMarked
final class WatchedProcess extends Process {
  private final Process process;

  WatchedProcess(Process process) {
    this.process = process;
  }

  @Override
  public void destroy() {
    expectExit();
    process.destroy();
  }

  @Override
  public Process destroyForcibly() {
    expectExit();
    process.destroyForcibly();
    return this;
  }

  /** Allows the process to exit, unless it has already crashed. */
  private void expectExit() {
    if (process.isAlive()) {
      DeathWatch.expectExit(pid());
    }
  }

  @Override
  public ProcessHandle toHandle() {
    return process.toHandle();
  }

  @Override
  public boolean isAlive() {
    return process.isAlive();
  }

  @Override
  public int waitFor() throws InterruptedException {
    return process.waitFor();
  }

  @Override
  public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
    return process.waitFor(timeout, unit);
  }

  @Override
  public int exitValue() {
    return process.exitValue();
  }

  @Override
  public OutputStream getOutputStream() {
    return process.getOutputStream();
  }

  @Override
  public InputStream getInputStream() {
    return process.getInputStream();
  }

  @Override
  public InputStream getErrorStream() {
    return process.getErrorStream();
  }
}
