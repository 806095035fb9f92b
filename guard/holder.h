/*
 * The holder: `koi-guard hold RUN_DIR`, a process that only keeps the watchdog device open.
 *
 * The kernel feeds a nowayout device when its last descriptor is closed. A guard that exits or is killed
 * while a demotion is unconfirmed would thus delay the reset by a whole timeout, past the end of the lease.
 * The holder shares the guard's open file and outlives it. Only a guard that may feed the device ends it.
 */

static const char holder_name[] = "koi-guard-hold";
static pid_t holder; /* our own; 0: none */

/* The device is standard input. Signals are still blocked, as in the guard. */
static int hold(void) {
  prctl(PR_SET_NAME, holder_name);
  for (;;) pause();
  return 0;
}

static _Noreturn void become_holder(int file) {
  /* Without cgroups, a descendant of a guard that names no tree is killed by every cut. */
  static char mark[] = "KOI_TREE=watchdog";
  prctl(PR_SET_NAME, holder_name);
  bool ready = putenv(mark) == 0 && setsid() >= 0 && dup2(file, 0) == 0 && dup2(null_device, 1) == 1
      && dup2(null_device, 2) == 2;
  if (ready) execl("/proc/self/exe", "koi-guard", "hold", run_dir, (char *) NULL);
  _exit(1);
}

/* Starts the holder if there is none. False: it could not be started. */
static bool ensure_holder(int file) {
  if (holder != 0) return true;
  pid_t pid = fork();
  if (pid == 0) become_holder(file);
  holder = pid > 0 ? pid : 0;
  return pid > 0;
}

static void stop_holder(void) {
  if (holder != 0) kill(holder, SIGKILL); /* not reaped yet, so the pid is its own */
  holder = 0;
}

static bool is_orphaned_holder(pid_t pid) {
  static char line[PATH_MAX + 32];
  struct process p;
  if (read_process(pid, &p) != 1 || strcmp(p.name, holder_name) != 0 || is_ours(p.parent)) return false;
  char path[32];
  snprintf(path, sizeof path, "/proc/%d/cmdline", pid);
  size_t length = read_text(path, line, sizeof line), start = sizeof "koi-guard" + sizeof "hold";
  return length > start && strcmp(line + start, run_dir) == 0;
}

/* Kills this run folder's holders whose guard is gone. They are found by their command line, because the run
   folder may have been emptied since. */
static void kill_orphaned_holders(void) {
  rewind_proc();
  for (pid_t pid; (pid = next_pid()) != 0;) {
    board->guards[me].beat = read_clock(CLOCK_BOOTTIME); /* thousands of processes take their time */
    int handle = is_orphaned_holder(pid) ? handle_of(pid) : -1;
    if (handle < 0) continue;
    if (is_orphaned_holder(pid)) kill_through(handle); /* the pid may have changed hands */
    close(handle);
  }
}
