// A library for LD_PRELOAD that replaces each sync by a wait, so that the machine's own disk adds no
// noise. The file that SLOW_DISK names holds the wait in microseconds; syncs hang while it is negative.
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

enum { POLL_MICROS = 5000 };

static volatile int32_t *sync_micros;

__attribute__((constructor)) static void map_control_file(void) {
  const char *path = getenv("SLOW_DISK");
  int file = path ? open(path, O_RDONLY) : -1;
  sync_micros = mmap(NULL, sizeof *sync_micros, PROT_READ, MAP_SHARED, file, 0);
  if (sync_micros == MAP_FAILED) {
    perror("SLOW_DISK");
    _exit(1);
  }
  close(file);
}

int fsync(int file) {
  int32_t micros;
  while ((micros = *sync_micros) < 0) usleep(POLL_MICROS);
  if (micros > 0) usleep(micros);
  return 0;
}

int fdatasync(int file) { return fsync(file); }
