package dev.koi.cli.command;

import dev.koi.cli.change.RolloutFlags;
import dev.koi.cli.definition.Documented;
import dev.koi.cli.definition.OptionDefinition;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.SharedOptions;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.Problems;
import dev.koi.cli.render.Words;
import dev.koi.cli.request.GroupLookup;
import dev.koi.cli.request.Reply;
import dev.koi.cli.request.Steps;
import dev.koi.cli.setup.TemporaryServices;
import dev.koi.config.file.PathOwners;
import dev.koi.services.ServiceUser;
import dev.koi.services.definition.DefinitionParser;
import dev.koi.services.definition.ServiceScript;
import dev.koi.services.template.GroupFolders;
import dev.koi.services.template.ReplicatedService;
import dev.koi.services.template.ServicePlanner;
import dev.koi.services.template.TemplateException;
import dev.koi.wire.api.Refusal;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * {@code koi replica copy}. It runs the service's script itself, so it needs no daemon, and the
 * copy's server is none of the group's processes.
 */
@CommandLine.Command(name = "copy")
final class ReplicaCopy implements Callable<Integer>, Documented {
  private static final String SCRIPT = "copy";
  private static final String PROGRESS = "KOI_PROGRESS ";
  private static final String CONNECT = "KOI_CONNECT ";

  private final Options options;
  private final World world;
  private final Reply reply;
  private volatile boolean ended;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The port of a copy of PostgreSQL (default: a free one).")
  private @Nullable Integer port;

  @Option(
      names = "--folder",
      paramLabel = "FOLDER",
      description = "Put the copy into this folder, instead of beside the service's data.")
  private @Nullable Path folder;

  @Option(
      names = "--definition",
      paramLabel = "FILE",
      description = "Take the service from this definition, on a machine that is no node.")
  private @Nullable Path definition;

  @Option(names = "--remove", description = "Stop this machine's copy, and delete it.")
  private boolean remove;

  ReplicaCopy(Options options, World world) {
    this.options = options;
    this.world = world;
    this.reply = new Reply("koi replica copy", options, world);
  }

  @Override
  public Integer call() {
    String problem = remove ? problemOfRemoval() : RestoreFlags.problem(options);
    if (problem == null && port != null && (port < 1 || port > 65535)) {
      problem = "--port: expected a number from 1 to 65535, found " + port;
    }
    if (problem != null) {
      return reply.refused(Refusal.MALFORMED, problem);
    }
    try {
      return definition == null ? onNode(variables()) : fromFile(definition, variables());
    } catch (TemplateException | IllegalArgumentException e) {
      return reply.failed(Words.lines(String.valueOf(e.getMessage())));
    } catch (AccessDeniedException e) {
      return reply.failed(Problems.of(e) + "; run koi as root");
    } catch (IOException e) {
      return reply.failed(Problems.of(e));
    }
  }

  private @Nullable String problemOfRemoval() {
    return port != null
            || folder != null
            || options.has(RolloutFlags.DRY_RUN)
            || RestoreFlags.ALL.stream().anyMatch(options::has)
        ? "--remove takes only --group and --definition"
        : null;
  }

  private Map<String, String> variables() {
    if (remove) {
      return Map.of("KOI_COPY", "remove");
    }
    Map<String, String> variables =
        new HashMap<>(
            RestoreFlags.read(options)
                .variables(ThreadLocalRandom.current().nextLong(1, 1L << 53)));
    variables.put("KOI_COPY", options.has(RolloutFlags.DRY_RUN) ? "check" : "create");
    if (port != null) {
      variables.put("KOI_COPY_PORT", port.toString());
    }
    if (folder != null) {
      variables.put("KOI_COPY_FOLDER", folder.toAbsolutePath().normalize().toString());
    }
    return Collections.unmodifiableMap(variables);
  }

  private int onNode(Map<String, String> variables) throws TemplateException, IOException {
    List<Path> files = ConfigKeys.files(options);
    if (files.isEmpty()) {
      throw new TemplateException("this machine is no node; name a file with --definition");
    }
    GroupFolders groups = ServiceCommands.groupFolders(options);
    ReplicatedService service;
    try {
      service =
          ReplicatedService.find(groups, GroupLookup.inFolders(groups, options.group), SCRIPT);
    } catch (TemplateException e) {
      throw new TemplateException(e.getMessage() + "\nOn a spare machine, give --definition FILE.");
    }
    return run(
        service,
        new ServicePlanner(groups, files.getFirst(), world.environment()),
        variables,
        () -> {});
  }

  private int fromFile(Path file, Map<String, String> variables)
      throws TemplateException, IOException {
    try (TemporaryServices services = new TemporaryServices(world.environment())) {
      return run(
          services.write(DefinitionParser.read(file), options.group, SCRIPT),
          services.planner(),
          variables,
          services::close);
    }
  }

  private int run(
      ReplicatedService service, ServicePlanner planner, Map<String, String> own, Closeable files)
      throws TemplateException, IOException {
    String user = service.options().user();
    if (user != null && !PathOwners.isRoot() && !user.equals(System.getProperty("user.name"))) {
      throw new TemplateException("the copy runs as " + user + "; run koi as root");
    }
    Map<String, String> variables = new HashMap<>(service.variables(planner, SCRIPT));
    variables.putAll(own);
    List<String> lines = new ArrayList<>();
    Map<String, String> fields = new HashMap<>();
    Steps steps = new Steps(options, world);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupt(files)));
    boolean done =
        new ServiceScript(ServiceUser.named(user).guard(), service.options())
            .relay(
                service.folder(),
                SCRIPT,
                variables,
                line -> {
                  if (line.startsWith(CONNECT)) {
                    fields.put("connect", line.substring(CONNECT.length()));
                  } else if (line.startsWith(PROGRESS)) {
                    steps.progress(Words.oneLine(line.substring(PROGRESS.length())));
                  } else {
                    lines.add(line);
                  }
                });
    ended = true;
    if (!done) {
      return reply.failed(
          lines.isEmpty() ? "its script failed" : Words.lines(String.join("\n", lines)));
    }
    if (!remove) {
      lines.add(
          options.has(RolloutFlags.DRY_RUN)
              ? "Nothing is changed."
              : "Remove it with: " + removal());
    }
    return reply.done(Words.lines(String.join("\n", lines)), fields);
  }

  private String removal() {
    return "koi replica copy --remove"
        + (options.group == null ? "" : " --group " + options.group)
        + (definition == null ? "" : " --definition " + definition);
  }

  /** The script has a session of its own, which a terminal's signals do not reach. */
  private void interrupt(Closeable files) {
    if (ended) {
      return;
    }
    ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroy);
    world.err().println("Interrupted. Delete what is left with: " + removal());
    try {
      files.close();
    } catch (IOException e) {
      world.err().println(Problems.of(e));
    }
  }

  @Override
  public List<OptionDefinition> sharedOptions() {
    List<OptionDefinition> all = new ArrayList<>(RestoreFlags.ALL);
    all.add(RolloutFlags.DRY_RUN.describedAs("Name the backup, check the room, and copy nothing."));
    all.add(SharedOptions.GROUP.describedAs(ReplicaCommands.WHICH_GROUP));
    return all;
  }

  @Override
  public Page page() {
    return new Page(
        Purpose.MASTER,
        "Restores a copy of a database beside production. It runs on this machine until you"
            + " remove it. The group goes on, and the backups are only read.",
        "koi replica copy --to '2026-03-14 09:26:00'",
        "koi replica copy --to latest --definition cluster.conf",
        "koi replica copy --remove");
  }
}
