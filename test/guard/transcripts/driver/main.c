/* driver FOLDER: reads transcripts on standard input, and prints them with the outputs of the real guard.
   FOLDER has the libraries guard0.so and guard1.so, and serves as the run folder. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../../../guard/common/frames.h"
#include "driver.h"

enum { SOFT = 300, HARD = 500, BUDGET = 200, WAIT = 720, RETRY = 1000, FEED = 100, STACK = 1 << 18 };

static const char *folder;
static struct cell *const cell = &world.board.cells[GROUP_CELL];
static bool crash_only, has_last_resort;

static bool is(const char *word, const char *other) { return word != NULL && strcmp(word, other) == 0; }

static const char *next_word(void) {
  const char *word = strtok(NULL, " \n");
  return word == NULL ? "" : word;
}

static int next_number(void) { return atoi(next_word()); }

/* ---- The guards ---- */

static void *symbol(const struct guard *guard, const char *name) {
  void *found = dlsym(guard->library, name);
  if (found == NULL) fail("the guard has no symbol", name);
  return found;
}

static void guard_main(void) {
  int (*keep)(const char *) = (int (*)(const char *)) symbol(world.running, "keep_guard");
  keep(folder);
  print("guard %d exits", (int) (world.running - world.guards));
  world.running->pid = 0;
}

static void run(struct guard *guard) {
  uint64_t fed = world.board.fed;
  world.running = guard;
  swapcontext(&world.scheduler, &guard->context);
  print_latch();
  if (world.board.fed != fed) print("guard %d feeds the watchdog", (int) (guard - world.guards));
}

static void start_guard(int index) {
  static char stacks[2][STACK], device[PATH_MAX];
  static pid_t last_pid = FIRST_GUARD_PID;
  struct guard *guard = &world.guards[index];
  char path[PATH_MAX];
  if (guard->library != NULL) dlclose(guard->library); /* a new guard has fresh variables */
  snprintf(path, sizeof path, "%s/guard%d.so", folder, index);
  snprintf(device, sizeof device, "%s/device", folder);
  *guard = (struct guard){.pid = ++last_pid, .library = dlopen(path, RTLD_LAZY | RTLD_LOCAL)};
  if (guard->library == NULL) fail("cannot load the guard", dlerror());
  *(struct board **) symbol(guard, "board") = &world.board;
  *(int *) symbol(guard, "me") = index;
  *(bool *) symbol(guard, "last_resort") = has_last_resort;
  *(const char **) symbol(guard, "device_path") = device;
  snprintf(symbol(guard, "run_dir"), PATH_MAX, "%s", folder);
  getcontext(&guard->context);
  guard->context.uc_stack = (stack_t){.ss_sp = stacks[index], .ss_size = STACK};
  guard->context.uc_link = &world.scheduler;
  makecontext(&guard->context, guard_main, 0);
  run(guard);
}

/* In each millisecond: processes end, the inputs apply, then guard 0 and guard 1 run while they are due. */
static void advance_to(int millis) {
  while (world.millis < millis) {
    while (is_due(&world.guards[0]) || is_due(&world.guards[1])) {
      for (int i = 0; i < 2; i++) {
        if (is_due(&world.guards[i])) run(&world.guards[i]);
      }
    }
    world.millis++;
    end_tasks();
  }
}

/* ---- The daemon ---- */

static void request(char kind, uint64_t number, uint64_t epoch) {
  for (struct guard *guard = world.guards; guard < world.guards + 2; guard++) {
    if (guard->request_count == MAX_REQUESTS) fail("too many requests", "for a stopped guard");
    guard->requests[guard->request_count++] = (struct request){kind, number, epoch};
  }
}

static void write_record(FILE *file, char kind, uint64_t id, const void *body, uint32_t size) {
  struct { char kind[4]; uint32_t size; uint64_t id; } header = {{kind}, htobe32(size), htobe64(id)};
  fwrite(&header, HEADER, 1, file);
  fwrite(body, size, 1, file);
}

static void write_arm_file(int number) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/arm.%d", folder, number);
  unlink(path); /* to truncate would flush it */
  FILE *file = fopen(path, "w");
  if (file == NULL) fail("cannot write", path);
  for (unsigned char ticket = 0; ticket < 3; ticket++) {
    unsigned char datagram[TARGET + 1] = {4, [TARGET] = ticket};
    write_record(file, "RUG"[ticket], 0, datagram, sizeof datagram);
  }
  for (int id = 0; id < MAX_SERVICES && number == GROUP_CELL; id++) {
    const struct service *service = &world.services[id];
    uint32_t command[COMMAND / 4 + 2] = {htobe32(service->rank), htobe32(service->timeout)};
    for (int kind = 0; kind < KINDS; kind++) {
      if (service->scripts[kind].count == 0) continue;
      write_record(file, "LDST"[kind], (uint64_t) id, command, sizeof command);
    }
  }
  fclose(file);
}

static void renew(struct cell *c, int millis) {
  c->t0_boot = boot_clock() + (uint64_t) (millis - world.millis) * MILLI;
  c->t0_raw = raw_clock() + (uint64_t) (millis - world.millis) * MILLI;
}

static void arm(int number, uint64_t epoch) {
  struct cell *c = &world.board.cells[number];
  if (c->epoch != epoch) {
    c->epoch = epoch; c->phase = ARMED; c->owner = 0; c->class = !crash_only;
    c->soft = SOFT * MILLI; c->hard = HARD * MILLI; c->cut = (HARD + BUDGET) * MILLI;
    c->w = WAIT * MILLI; c->retry = RETRY * MILLI;
    strcpy(c->group, "default");
    renew(c, world.millis);
  }
  write_arm_file(number);
  request('A', (uint64_t) number, epoch);
}

/* ---- Reading a transcript ---- */

static struct outcome read_outcome(const char *word) {
  if (is(word, "hangs") || is(word, "unkillable")) return (struct outcome){0, NEVER, is(word, "unkillable")};
  if (is(word, "missing")) return (struct outcome){NOT_STARTED, 1, false};
  const char *after = strchr(word, '@');
  if (after == NULL) fail("not an outcome", word);
  return (struct outcome){strncmp(word, "signal", 6) == 0 ? KILLED : atoi(word), atoi(after + 1), false};
}

static struct service *next_service(void) {
  const char *name = next_word();
  if (name[0] < 'a' || name[0] >= 'a' + MAX_SERVICES) fail("not a service", name);
  return &world.services[name[0] - 'a'];
}

static void read_setting(const char *word) {
  if (is(word, "crash-only")) crash_only = true;
  else if (is(word, "last-resort")) has_last_resort = true;
  else if (is(word, "watchdog")) world.board.feed = FEED * MILLI;
  else if (is(word, "rank") || is(word, "timeout")) {
    struct service *service = next_service();
    *(is(word, "rank") ? &service->rank : &service->timeout) = (uint32_t) next_number();
  } else {
    int kind = is(word, "leftover") ? LEFTOVER : is(word, "demote") ? DEMOTE
        : is(word, "stop") ? STOP : STATUS;
    if (kind == STATUS && !is(word, "status")) fail("not a setting", word);
    struct script *script = &next_service()->scripts[kind];
    while (*(word = next_word()) != 0 && script->count < MAX_OUTCOMES) {
      script->outcomes[script->count++] = read_outcome(word);
    }
  }
}

static void read_process_input(void) {
  const char *name = next_word();
  struct task *task = add_task(name, is(name, "server") ? BASE : PROMOTED, cell->epoch - is(name, "older"));
  task->promoting = is(name, "promote");
  task->unkillable = is(next_word(), "unkillable");
  world.board.promotes[GROUP_CELL] += task->promoting;
}

static void read_guard_input(void) {
  int index = next_number() & 1;
  struct guard *guard = &world.guards[index];
  const char *word = next_word();
  if (is(word, "starts")) start_guard(index);
  else if (is(word, "dies")) guard->pid = 0;
  else if (is(word, "stops")) guard->stopped = true;
  else if (!is(word, "resumes")) fail("not what a guard does", word);
  else if (guard->stopped && guard->pid != 0) guard->stopped = false, run(guard);
}

static void read_input(const char *word) {
  if (is(word, "arm")) arm(GROUP_CELL, (uint64_t) next_number());
  else if (is(word, "renew")) renew(cell, next_number());
  else if (is(word, "disarm")) request('D', GROUP_CELL, (uint64_t) next_number());
  else if (is(word, "cut")) request('C', GROUP_CELL, (uint64_t) next_number());
  else if (is(word, "recover")) request('R', GROUP_CELL, (uint64_t) next_number());
  else if (is(word, "handover")) world.board.handover = 1;
  else if (is(word, "daemon-dies")) world.daemon_dead = true;
  else if (is(word, "next-daemon")) world.board.end = 2;
  else if (is(word, "left")) cell->left[0] = cell->left[1] = (uint64_t) next_number();
  else if (is(word, "suspend")) world.suspended_millis += next_number();
  else if (is(word, "process")) read_process_input();
  else if (is(word, "guard")) read_guard_input();
  else if (is(word, "end")) print_totals();
  else if (is(word, "killable")) {
    for (int i = 0; i < world.task_count; i++) world.tasks[i].unkillable = false;
  } else if (is(word, "successor")) {
    world.guards[0].pid = world.guards[1].pid = 0;
    world.daemon_dead = false, world.board.handover = 0;
    start_guard(0), start_guard(1);
  } else fail("not an input", word);
}

static void play(char **lines, int count) {
  bool started = false;
  world.board.daemon = DAEMON_PID; world.board.k = BUDGET * MILLI; world.board.mode = 2;
  world.board.timeout = 1;
  for (int i = 0; i < MAX_SERVICES; i++) world.services[i].timeout = 60000;
  for (int i = 0; i < count; i++) {
    char text[256];
    snprintf(text, sizeof text, "%s", lines[i]);
    const char *word = strtok(text, " \n");
    bool timed = word != NULL && word[0] >= '0' && word[0] <= '9';
    if (timed && !started) start_guard(0), start_guard(1), arm(0, 1), started = true;
    if (timed) advance_to(atoi(word));
    fputs(lines[i], stdout);
    if (timed) read_input(next_word());
    else if (word != NULL && word[0] != '#' && !is(word, "case")) read_setting(word);
  }
}

/* Each case in a process of its own, so that it begins with fresh variables. */
static void play_apart(char **lines, int count) {
  int status = 0;
  fflush(stdout);
  pid_t child = fork();
  if (child == 0) play(lines, count), fflush(stdout), _exit(0);
  if (child < 0 || waitpid(child, &status, 0) != child || status != 0) fail("failed", lines[0]);
}

int main(int count, char **words) {
  static char text[256][256], *lines[256];
  int read = 0;
  if (count != 2) fail("usage", "driver FOLDER <TRANSCRIPTS");
  folder = words[1];
  while (read < 256 && (lines[read] = fgets(text[read], sizeof text[read], stdin)) != NULL) {
    if (strstr(lines[read++], " end\n") != NULL) play_apart(lines, read), read = 0;
  }
  if (read != 0) fail("a case has no end, or is too long", lines[0]);
  return 0;
}
