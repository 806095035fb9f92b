package dev.koi.core.problem;

import static dev.koi.core.problem.Severity.CRITICAL;
import static dev.koi.core.problem.Severity.NOTICE;
import static dev.koi.core.problem.Severity.WARNING;

import java.util.stream.Stream;

/**
 * The problems that the daemon finds itself. A constant's name is its code, which operators use in
 * alerts and silences, so a released name never changes. Templates declare theirs in problems.conf.
 */
public enum ProblemKind {
  // Masters and failovers
  GROUP_NO_MASTER(
      CRITICAL,
      "No node is master of the group, so its clients are not served.",
      "Run `koi why GROUP`, which names the obstacle and the command that removes it."),
  GROUP_PAUSED(
      WARNING,
      "The group has no master, and gets none while it is in manual mode or maintenance.",
      "Run `koi elect` or `koi maintenance off` when it should run again."),
  MASTER_UNUSABLE(
      CRITICAL,
      "A node's probe cannot use the master's service in the way that a client does."
          + " It is critical if every standby finds that.",
      "Check the firewalls and the service. `koi move GROUP NODE` tries another master."),
  MASTER_UNSTEADY(
      WARNING,
      "The node was suspended five times within a minute as master. koi moves the group if another"
          + " node was steady. After a minute it is a notice.",
      "Check the node's network and its load, with `koi doctor`."),
  POOLER_UNUSABLE(
      WARNING,
      "A node's probe does not reach the database's master through the pooler of another node.",
      "Check the firewall and the pooler on the node that it names."),
  NO_STANDBY(
      WARNING,
      "No other node could take the group over.",
      "Do not stop the master. `koi why GROUP` says what each standby lacks."),
  FAILOVER_WOULD_WAIT(
      WARNING,
      "If the master failed now, the failover would wait for an obstacle or for `koi"
          + " confirm-dead`.",
      "Do not stop the master. `koi why GROUP` names the obstacle."),
  NO_STANDBY_IN_OTHER_ZONE(
      WARNING,
      "No node outside the master's zone could take the group over, or one that could not may be"
          + " the only one there with the last writes.",
      "Bring a node in another zone back, undrain it, or add one. If the group is meant for one"
          + " zone, list only nodes of that zone in its `runners`."),
  DEMOTION_UNCONFIRMED(
      WARNING,
      "A service may still be promoted on the node, so koi promotes no other node.",
      "Repair its stalled disk, or its demote and stop scripts, and run `koi recover NODE`. If the"
          + " machine is off for good, run `koi confirm-dead NODE`."),
  DEMOTION_RUNNING(
      WARNING,
      "The node is still demoting services, and the group waits for that.",
      "Wait. If it lasts, `koi tree` shows the script that runs."),
  PROMOTION_NOT_STARTED(
      WARNING,
      "The node was granted the group more than 10 s ago, and has not started to promote it.",
      "See its log for slow lease renewals, or run `koi move GROUP NODE`."),
  RANKING_CHECK_FAILING(
      WARNING,
      "A check with `on_failure rank` fails, so the node ranks lower as master. Nothing is"
          + " stopped.",
      "Remove the cause, which `koi events` shows."),
  RANKING_MOVE_WAITING(
      WARNING,
      "The group stays on a master whose ranking checks fail.",
      "Remove the cause. `koi why GROUP` compares the nodes, and `koi move GROUP NODE`"
          + " moves at once."),
  GROUP_IN_MAINTENANCE(
      NOTICE,
      "The group's scripts do not run, and it does not fail over.",
      "Run `koi maintenance off --group GROUP` when the work is done."),
  CLUSTER_MAINTENANCE_TIMED(
      NOTICE,
      "The cluster is in a maintenance that ends by itself.",
      "Run `koi maintenance off` if the work is done earlier."),
  MAINTENANCE_OVERDUE(
      WARNING,
      "The cluster, a group or a node has been in maintenance for over an hour, and was given no"
          + " longer time. It does not change the verdict.",
      "Run `koi maintenance off`, or `koi maintenance on --for TIME`, with its `--group` or"
          + " `--node`."),

  // Nodes
  NODE_NOT_HEARD(
      WARNING,
      "No heartbeat arrives from the node.",
      "Check its machine, its koinode and the network to it."),
  NODE_DAEMON_EXITED(
      WARNING,
      "The node's machine is up, but its koinode has exited.",
      "Start koinode there. Its log says why it ended."),
  NODE_REPLACED(
      WARNING,
      "An earlier node is not heard, and a node with new state has its name.",
      "Do nothing if the node was installed again. Otherwise give each its own `node.name`."),
  NODE_CANNOT_RECEIVE(
      WARNING,
      "The node is heard, but it receives nothing.",
      "Let UDP in to `node.port` in its firewall and in the network."),
  PATH_BROKEN(
      WARNING,
      "Two nodes hear each other only through a third one. koi works, but replication and clients"
          + " cannot use that path.",
      "Check the network and the firewalls between the two, in both directions."),
  NODE_STARTING(
      WARNING,
      "The node has just started, and does not count for a lease or a failover yet.",
      "Wait a few seconds before you stop another node."),
  NODE_NAME_SHARED(
      WARNING, "Several running nodes have one name.", "Give each its own `node.name`."),
  NODE_CLONED(
      WARNING,
      "Two running nodes have one identity, because one was started from a copy of the"
          + " other's disk.",
      "Stop koinode on the copy, empty its `node.state_dir`, and give it its own `node.name`."),
  NODE_DRAINED(
      NOTICE,
      "The node takes no group, because it was drained.",
      "Run `koi undrain NODE` when it may take groups again."),
  ZONE_NOT_SET(
      WARNING,
      "Zones are in use and a node has none, so koi cannot tell what the loss of a zone would do.",
      "Run `koi config set node.zone NAME` and `koi reconfigure` on that node."),
  NODE_IN_MAINTENANCE(
      NOTICE,
      "No script runs on the node, and its groups do not fail over.",
      "Run `koi maintenance off --node NODE` when the work is done."),
  STATE_NOT_SAVED(
      WARNING,
      "The node cannot write its state file, and cannot become master until it can.",
      "Free space on the disk of `node.state_dir`, or repair it."),
  DAEMON_FILE_UNUSABLE(
      WARNING,
      "A file or folder that koinode needs was removed or replaced, or cannot be read or written.",
      "Put the original back, or repair the disk. Otherwise restart koinode, one node at a time."),
  DAEMON_FILE_STALLED(
      WARNING,
      "A file or folder that koinode needs has not answered for more than 5 s.",
      "Check its disk or file server, and `dmesg`."),
  DAEMON_FILES_UNCHECKED(
      NOTICE,
      "The check of koinode's own files has ended with an error.",
      "Restart koinode, and report this as a bug."),
  UNIT_NOT_BLOCKED(
      WARNING,
      "koi cannot keep systemd from starting a unit that only koi should start. It is a notice if"
          + " nothing is known to start that unit.",
      "Let koinode write to `/etc/systemd/system`, or disable the unit."),
  LOG_NOT_WRITTEN(
      NOTICE,
      "koinode cannot write its log, so its lines are lost.",
      "Check `node.logfile`, the free space of its disk, and syslog."),
  CREDENTIAL_EXPIRING(
      NOTICE,
      "A certificate for the HTTP API or for etcd expires soon.",
      "Renew it, and run `koi reconfigure`."),
  CREDENTIAL_UNUSABLE(
      WARNING,
      "A certificate, key or password file for the HTTP API or for etcd is unreadable or"
          + " not valid.",
      "Correct or renew it, and run `koi reconfigure`."),
  HOST_UNRESOLVED(
      NOTICE,
      "A host name in `cluster.transport` cannot be resolved.",
      "Correct the name or the name server. koi tries again every 30 s."),
  MULTICAST_FAILING(NOTICE, "The node cannot use multicast.", "See `ip address` there."),
  SEND_FAILING(
      NOTICE,
      "The node cannot send some of its datagrams.",
      "Check its firewall, its routes and `net.core.wmem_max`."),
  WRONG_KEY(
      WARNING,
      "Datagrams arrive with this cluster's id and another key.",
      "Give the sender this cluster's password or key file, or another `cluster.id`."),

  // The quorum and the store
  NO_LEADER(
      WARNING,
      "The node that was asked hears no leader. If it alone is cut off, the others may have"
          + " a master.",
      "Start koinode on the other electors, or repair the network to them."),
  LEADER_WITHOUT_QUORUM(
      WARNING,
      "The leader hears too few electors, so it renews and grants no lease.",
      "Start koinode on the other electors, or repair the network to them."),
  VIEW_INCOMPLETE(
      WARNING,
      "The leader did not answer, so this status may be incomplete or out of date.",
      "Ask again, or run `koi status` on an elector."),
  QUORUM_NOT_REDUNDANT(
      WARNING,
      "The quorum would not survive the loss of one machine.",
      "Run three electors, of which one may be a witness. For two machines, set"
          + " `cluster.tiebreak`."),
  QUORUM_NEEDS_ZONE(
      WARNING,
      "One zone has so many voters that its loss would end the quorum, and stop every master.",
      "Place the voters so that no zone has half of them. Two zones need a witness in a third."),
  QUORUM_TOO_SMALL(
      WARNING,
      "The quorum is no majority, so a network partition can produce two masters.",
      "Set `cluster.quorum` to a majority of the electors on every node."),
  STORE_NOT_FOUNDED(
      WARNING,
      "The electors have not created or joined the store yet.",
      "Start every elector, with the same `cluster.electors` on each."),
  STORE_SETTINGS_DIFFER(
      WARNING,
      "The nodes disagree about the store's backend or about who the electors are.",
      "Write the same `cluster.electors` and section `store` on every elector."),
  STORE_NOT_MEMBER(
      WARNING,
      "An elector is no member of the store, and has no vote.",
      "Run `koi member add NODE`, or give it `elector false`."),
  STORE_FOREIGN(
      WARNING,
      "An elector belongs to another store, for example after a restore.",
      "Run `koi rejoin` on the nodes whose store is to be given up."),
  STORE_MEMBER_FAILED(
      WARNING,
      "A member of the store runs, but stores no entries.",
      "See its log. Check its disk, and whether large packets reach it."),
  STORE_COMMIT_STALLED(
      WARNING,
      "The store commits nothing, so orders and failovers are blocked.",
      "`koi member list` shows the members that are behind. Check their disks and the network."),
  STORE_DISK_STALLED(
      WARNING,
      "The disk of the store does not complete a write.",
      "Check the disk of `node.state_dir`, and `dmesg`."),
  ETCD_UNAVAILABLE(
      WARNING,
      "etcd is unreachable, has no leader, or does not answer in time.",
      "Check `store.endpoints`, the network, and `etcdctl endpoint health`."),
  ETCD_LIMIT_REACHED(
      WARNING,
      "etcd's quota is full, or a request exceeds its limits.",
      "Compact and defragment etcd, or raise the limit. Then run `etcdctl alarm disarm`."),
  ETCD_ACCESS_DENIED(
      WARNING,
      "etcd refuses the TLS connection, the login, or access to the prefix.",
      "Check the certificates and the user in section `store`, and that user's role in etcd."),
  ETCD_DATA_UNEXPECTED(
      WARNING,
      "The data under the prefix in etcd is missing, older, damaged, or that of another cluster.",
      "Check `store.prefix` and `store.endpoints`. `koi restore FILE` puts a backup there."),

  // Pairs
  TIEBREAK_MANUAL(
      NOTICE,
      "If the leader of this pair is lost, the failover waits for `koi confirm-dead`.",
      "Do nothing if that is intended. Otherwise add a witness or fencing."),
  TIEBREAK_NOT_IN_FORCE(
      WARNING,
      "The node's `cluster.tiebreak` is not the one that the cluster uses.",
      "Run exactly two electors, write the same value on both, and run `koi reconfigure` on each."),
  PAIR_PEER_SILENT(
      WARNING,
      "The other node of the pair does not answer, and this node can decide nothing without it.",
      "Start it or repair the network. Or make sure that it is off, and run `koi"
          + " confirm-dead NODE`."),
  PAIR_FENCE_FAILED(
      WARNING,
      "The other node of the pair does not answer, and its fence agent has failed.",
      "Repair the agent. Or make sure that the node is off, and run `koi confirm-dead NODE`."),
  PAIR_CANNOT_FENCE(
      WARNING,
      "The node has no usable fence agent for the other node of the pair.",
      "Add the other node to section `fence`."),
  PAIR_ALONE(
      WARNING,
      "One node of the pair continues alone, and nothing would take over from it.",
      "Start koinode on the other node, which then votes again by itself."),
  PAIR_PEER_IN_MAINTENANCE(
      WARNING,
      "The other node of the pair is in maintenance, and has given up its vote.",
      "Run `koi maintenance off --node NODE` when the work is done."),
  PAIR_PEER_LOST_STORE(
      WARNING,
      "The other node of the pair has lost its store, and may have continued alone before that.",
      "Stop koinode there, run `koi confirm-dead NODE` on this node, and start it again."),
  GATEWAY_SILENT(
      WARNING,
      "The gateway does not answer ARP, so this node cannot be master without the other.",
      "Check the link, and the address in `cluster.tiebreak`."),
  GATEWAY_DECIDES(
      WARNING,
      "The other node is not heard, so the gateway decides who is master.",
      "Start koinode there, and allow UDP to `node.port` in both directions."),
  GATEWAY_NO_ADDRESS(
      WARNING,
      "The group has no IPv4 address on the gateway's link, so it stops when either node is lost.",
      "Add a service of the template `vip` to the group on both nodes."),
  GATEWAY_ADDRESS_IN_USE(
      WARNING,
      "Another host answers for the group's address, so this node does not take over.",
      "Look for keepalived, a blocked `node.port`, a duplicate address or proxy ARP."),
  GATEWAY_MASTER_UNSEEN(
      WARNING,
      "The master does not answer ARP for the standby's address. If koi's port is cut,"
          + " there will be two masters.",
      "Give both nodes the same addresses, on one Ethernet segment without ARP filters."),
  GATEWAY_ARP_INTERCEPTED(
      WARNING,
      "A switch answers the standby's ARP probes, and would keep it from taking over.",
      "Turn off ARP suppression for this network, or change to a witness."),

  // Guards and fencing
  GUARDS_OFF(
      NOTICE,
      "The node has no guards, so a daemon that is killed or paused leaves its services running.",
      "Set `node.guard` to `on`."),
  GUARDS_ABSENT(
      NOTICE,
      "The node's guards do not run, and nothing is promoted there until they do.",
      "See the log there."),
  GUARDS_LATE(
      WARNING,
      "The node's guards were late in the last minute, so it is chosen last as master.",
      "Check the CPU load on that machine and on its hypervisor."),
  USER_LOOKUP_SLOW(
      NOTICE,
      "The node cannot look up the users and groups of its services in time. Scripts run with the"
          + " last answer, so a change in the directory does not reach them.",
      "Check the directory servers that `/etc/nsswitch.conf` names, with `time id USER`."),
  PROCESS_LIMIT_REACHED(
      WARNING,
      "A group has reached its limit of processes and threads, so its services can start no more.",
      "Find the program that has them with `systemd-cgls -u koinode`, or raise `TasksMax` of that"
          + " unit."),
  PROCESSES_NOT_LIMITED(
      NOTICE,
      "koi cannot set the groups' limits of processes, so one service could use up the machine's.",
      "Correct the cause that the problem names."),
  INTERNAL_ERROR(
      NOTICE,
      "A defect in koi has failed a request that only reads, or background work. It is a"
          + " warning while it keeps the node from finding its own problems.",
      "Report it, with the stack trace in the log there."),
  GUARDS_LIMITED(
      NOTICE,
      "The node's guards could not set up something that they use.",
      "Run `koi config check` there."),
  WATCHDOG_UNUSABLE(
      NOTICE, "The node's guards cannot use the watchdog device.", "Run `koi config check` there."),
  CLASS_UNSUPPORTED(
      WARNING,
      "The node lacks the cgroup v2 or the watchdog that the group's class needs, so it is"
          + " never master.",
      "Run `koi config check` there."),
  FENCE_RUNNING(
      WARNING,
      "The node is being fenced, and the failover waits for the agent.",
      "Wait. The leader's log shows the progress."),
  FENCE_FAILED(
      WARNING,
      "The fence agent has failed, and the failover waits while koi tries it again.",
      "Repair the agent. Or switch the machine off, and run `koi confirm-dead NODE`."),
  FENCE_NOT_CONFIGURED(
      WARNING,
      "This elector could not fence a runner if it were the leader.",
      "Give that runner a suitable agent in section `fence`, on every elector."),
  FENCE_AGENT_UNUSABLE(
      WARNING,
      "The program of the pair's fence agent is missing or not executable.",
      "Install it. Debian has the ClusterLabs agents in the package fence-agents."),
  FENCE_DEVICE_FAILING(
      WARNING,
      "A fence device fails its regular test.",
      "Check the device, the network to it, and its address and login in section `fence`."),
  FENCE_DEVICE_UNTESTED(
      NOTICE,
      "koi cannot test a fence device.",
      "Use a ClusterLabs agent. Or test it yourself, and set `fence.monitor_interval` to `0s`."),
  RESERVATION_MISSING(
      WARNING,
      "The node is not registered with the shared disk, so it is no candidate.",
      "Check its connection to the storage, and that all runners have the same section `fence`."),
  RESERVATION_VOLATILE(
      NOTICE,
      "The shared disk forgets its reservation without power, and a fenced node could then write.",
      "Enable persistent reservations across power loss (APTPL) on the storage."),

  // Services and their scripts
  SERVICE_FAILED(
      WARNING,
      "A service has failed on the node.",
      "Remove the cause. koi tries again by itself, or at once with `koi recover NODE`."),
  SERVICE_KEEPS_FAILING(
      WARNING,
      "The group has lost its master to a failed service three times or more, although it may run"
          + " now.",
      "Run `koi config rollback REVISION` if a change has caused it. `koi failovers` has each"
          + " cause."),
  SERVICE_FAILED_AS_MASTER(
      NOTICE,
      "A service has failed on this node within `time.failcount_reset`, and the node has not been"
          + " master since.",
      "Remove the cause, which `koi logs SERVICE --node NODE` shows."),
  SERVICE_UNSTABLE(
      WARNING,
      "A service keeps stopping, or leaving its role, by itself.",
      "See koi's log and the service's own, and check its start and status scripts."),
  SERVICE_WAITING(
      WARNING,
      "The service waits for a service of another group that its `after` or `uses` names. That is"
          + " no failure, and has no time-out.",
      "Make the other service usable. This one then starts by itself."),
  SERVICE_AWAITS_RESTORE(
      WARNING,
      "The service waits for a database that is empty until it is restored.",
      "Run `koi replica restore --to latest`, or `koi database begin` to use it as it is."),
  SERVICE_NOT_PROMOTED(
      WARNING,
      "A service is not promoted yet, although its node is the master.",
      "Wait until it has started and its status passes. If that lasts, see the log there."),
  SERVICE_RESTART_PENDING(
      NOTICE,
      "A changed setting or program takes effect only with a restart.",
      "Run `koi restart SERVICE`."),
  SERVICE_SETTINGS_PENDING(
      WARNING,
      "A promoted service runs with its earlier settings, because its service.conf has"
          + " changed since.",
      "Run `koi move GROUP NODE`. The change applies after the demotion."),
  SERVICE_MISCONFIGURED(
      WARNING,
      "A service's settings have a mistake, or need something that the node or the cluster lacks.",
      "Run `koi config check` there, and correct what it names."),
  SERVICE_CONFLICT(
      WARNING,
      "Two services or groups claim the same resource, or mounts that lie inside each other.",
      "Give the resource to one of them only."),
  SERVICE_FOLDER_UNREADABLE(
      WARNING,
      "The folder of the services cannot be read. Known services keep running, and no new"
          + " one starts.",
      "Repair the folder, or correct `service.folder`."),
  SERVICE_MISSING(
      WARNING,
      "The node lacks a service that other runners of the group have.",
      "Put the same services on every runner."),
  SERVICE_DIFFERS(
      WARNING,
      "A service's settings or files differ between the runners.",
      "Make them equal. `koi status` says how to mark a difference as intended."),
  TEMPLATE_OUTDATED(
      NOTICE,
      "The scripts of a service come from different releases of koi on different nodes.",
      "Upgrade every node. If this lasts, run `koi service refresh SERVICE`."),
  TEMPLATE_EDITED(
      NOTICE,
      "A template's script was edited, so upgrades do not refresh the service's scripts.",
      "Run `koi service refresh SERVICE`, which keeps a copy of each edited file."),
  SCRIPT_IGNORED(
      WARNING,
      "A file looks like a service or a script, but koi does not use it.",
      "Rename it or remove it."),
  SCRIPT_UNUSABLE(
      WARNING,
      "A script is missing or cannot be run. A node that could not demote is chosen last as"
          + " master.",
      "Add the script, or correct its mode or its first line."),
  SCRIPT_STALLED(
      WARNING,
      "A script has run for more than 10 s without reporting progress.",
      "Wait, or see in the log what it waits for. koi ends it after its time-out."),
  SCRIPT_IN_PROGRESS(
      NOTICE, "A long script, such as the cloning of a replica, is at work.", "Wait."),
  STATUS_FAILING(
      WARNING,
      "A service's status check keeps failing. After `fall` failures in a row the service"
          + " has failed.",
      "See the log there."),
  STATUS_CANNOT_RUN(
      WARNING,
      "A service's status check cannot start, or does not get as far as its server. The server"
          + " still runs, so koi leaves it alone, but would notice only its end.",
      "Give the machine what the problem names, or see the log there."),
  STATUS_HANGING(
      WARNING,
      "A service's status check does not answer, so a failure would go unnoticed.",
      "Find what the script waits for. koi ends it after `status_timeout`."),
  SCRIPT_PROBLEM(
      WARNING,
      "A status script has printed `KOI_PROBLEM` without a code.",
      "Follow the script's advice in `koi status`, or see the service's log."),
  SCRIPT_NOTICE(
      NOTICE,
      "A status script has printed `KOI_NOTICE` without a code.",
      "Follow the script's advice in `koi status`, or see the service's log."),
  PROBLEMS_OMITTED(
      WARNING,
      "A group has more problems on the node than one report carries.",
      "Solve those that are shown, or see the log there."),

  // Replication
  WRITES_BLOCKED(
      CRITICAL,
      "Too few standbys follow the master, so writes wait. Redis leaves them unconfirmed.",
      "Bring a standby back, or wait until it has caught up."),
  WRITES_UNPROTECTED(
      WARNING,
      "Acknowledged writes are on fewer standbys than `sync_replicas`. With none, no"
          + " failover is possible.",
      "Bring a standby back, or wait until it has caught up."),
  WRITES_IN_ONE_ZONE(
      WARNING,
      "Acknowledged writes may be in the master's zone alone, so a failover would wait after its"
          + " loss. With `other_zone off` this is a notice.",
      "Wait until a standby in another zone has caught up. For Redis, raise `sync_replicas` and"
          + " the number that clients give to `WAIT`."),
  REPLICA_UNUSABLE(
      WARNING,
      "A standby's replica does not follow the master, or has not caught up.",
      "See `koi status NODE` and the service's log. If the node is gone for good, run `koi"
          + " replica forget GROUP NODE`."),
  REPLICA_LAG_EXCEEDED(
      WARNING,
      "No standby is known to be within `max_failover_lag`, so no failover is possible.",
      "Bring a standby back, or wait until it has caught up."),
  FAILOVER_SLOW(
      WARNING,
      "Every standby that could take over is more than a minute behind, so a failover would have"
          + " to wait for its replay.",
      "Wait while the lag falls. Otherwise look on the standby for a long query, a slow disk, or a"
          + " changed table without a primary key."),
  REPLICAS_TOO_FEW(
      WARNING,
      "A failover would wait for a replica that may have the latest writes.",
      "Do not stop the master until that replica is back or has left the replica set."),
  REPLICA_SCRIPT_FAILED(
      WARNING,
      "A replication script, such as `follow`, `position` or `sync`, has failed.",
      "See the log there, and remove the cause. koi tries again by itself."),
  REPLICA_SETTINGS_DIFFER(
      NOTICE,
      "A replica runs with other settings than the master, so a failover would change them.",
      "Move the settings from the nodes' own files into the service's."),
  REPLICATION_ASYNCHRONOUS(
      NOTICE,
      "A failover can lose acknowledged writes, because replication is asynchronous.",
      "Do nothing if that is intended. Otherwise remove `sync_replicas` and `max_failover_lag`."),
  DATA_SET_ASIDE(
      NOTICE,
      "koi has kept a replica's former data. Status says if it may hold writes that the"
          + " master lacks.",
      "`koi replica list` shows it, and `koi replica prune` deletes it."),
  DISTANT_COPY_CUT_OFF(
      NOTICE,
      "A distant node hears no leader. Status there says what a takeover would lose.",
      "Repair the link. If the main site is lost, run `koi force-new-cluster` on that node."),
  BACKUP_RUNNING(NOTICE, "The scheduled backup is being taken.", "Wait."),
  BACKUP_FAILED(
      WARNING,
      "The scheduled backup has failed.",
      "Remove the cause. koi tries again every minute."),
  UPGRADE_CONVERTING(
      CRITICAL,
      "The group has no master while `koi replica upgrade` converts its data.",
      "Wait. `koi config history` shows the steps, and `koi cancel` returns to the old version."),
  RESTORE_WAITING(
      CRITICAL,
      "The group has no master, because the node that restores its backup is not heard.",
      "Bring the node back. Otherwise run `koi cancel`, and then `koi replica restore` again."),

  // Configuration and the cluster definition
  CONFIGURATION_DOUBTFUL(
      NOTICE,
      "koi.conf has a line that probably does not do what was meant.",
      "Correct the file, and run `koi reconfigure` there."),
  GROUP_SETTINGS_DIFFER(
      NOTICE,
      "A node's settings or scripts of a group differ from those in force.",
      "Compare `koi group show GROUP` with its koi.conf, correct that, and run `koi reconfigure`."),
  GROUP_SETTINGS_CONFLICT(
      WARNING,
      "The node is no candidate, because its class or leftovers differ from the cluster's.",
      "Write the same values on every node, and run `koi reconfigure`."),
  UPGRADE_NOT_FINALIZED(
      WARNING,
      "Something is configured that needs a higher feature level.",
      "Upgrade every node, and run `koi upgrade finalize`."),
  DEFINITION_BEHIND(
      WARNING,
      "The node does not have the current revision of the cluster definition.",
      "Remove the obstacle that `koi status` names. koi tries again every 30 s."),
  DEFINITION_EDITED(
      WARNING,
      "Files that belong to the cluster definition were edited on the node.",
      "Put the edit into the definition and apply it. To undo it, apply what `koi export` prints."),
  DEFINITION_DAMAGED(
      NOTICE,
      "The cluster definition in the store cannot be read.",
      "Apply what `koi export --local` prints."),
  ROLLOUT_RUNNING(
      NOTICE,
      "A roll-out, a drill or another operation is under way.",
      "Wait. `koi config history` shows its steps, and `koi cancel` stops it."),
  ROLLOUT_FAILED(
      WARNING,
      "A revision of the cluster definition has failed, and may be on some nodes only.",
      "Correct it, and run `koi apply` again."),
  CERTIFICATE_NOT_ISSUED(
      WARNING,
      "koi cannot issue or renew the certificate of a service on the node.",
      "Remove the cause that `koi status` names. koi tries again every 20 s."),
  AUTHORITY_EXPIRING(
      NOTICE,
      "The cluster's certificate authority ends within a year. In its last 30 days this is a"
          + " warning.",
      "Run `koi tls replace`."),
  AUTHORITY_REPLACING(
      NOTICE,
      "The cluster's certificate authority is being replaced, and the old one is still trusted.",
      "Give the clients what `koi tls authority` prints, then run `koi tls replace --finish`."),

  // Drills and probes
  MOVE_WAITING(
      NOTICE,
      "A planned move waits until its successor could serve within seconds. The master still"
          + " serves.",
      "Wait, or remove the cause. `koi move GROUP NODE --force` stops the master regardless."),
  PROMOTION_SLOW(
      NOTICE,
      "A promotion takes long, and another node has all the data and nothing to apply.",
      "Wait, or return the group with `koi move GROUP NODE`."),
  DRILL_FAILED(
      WARNING,
      "The latest drill has failed on a node or with the backup.",
      "Remove the cause, and run `koi drill GROUP`."),
  DRILL_OUTDATED(
      NOTICE,
      "The latest drill is old, or the services or a machine have changed since.",
      "Run `koi drill GROUP`."),
  DRILL_REFUSED(
      NOTICE,
      "A scheduled drill could not begin.",
      "koi tries again while the drill's window is open. Remove the cause if it lasts."),
  PROOF_MISSING(
      WARNING,
      "One of the proofs that the verdict OK needs has failed, is too old, or has not been made"
          + " yet. koi moves and stops nothing for it.",
      "Wait a few seconds after a move or a start. Otherwise remove the cause that it names; `koi"
          + " why` lists all proofs."),
  PROBE_NOT_SET_UP(
      NOTICE,
      "A service has `probe_interval`, but its probe is missing, cannot be set up, or has no port"
          + " to use.",
      "Add the key or the script `probe`, or remove the cause that `koi status` names."),

  // Patching
  PATCH_RUNNING(
      NOTICE,
      "A round of patching is under way. It excludes roll-outs and drills.",
      "Wait. `koi cancel` stops it before its next step."),
  PATCH_FAILED(
      WARNING,
      "A round of patching has ended at a failure, and has touched no further node.",
      "Remove the cause, and run `koi patch --continue`. `koi cancel` gives the round up."),
  PATCH_SKIPPED(
      NOTICE,
      "A round of patching could not begin, or has left nodes unpatched.",
      "Remove the cause, and run `koi patch --continue` or wait for the next window."),
  PERMIT_TAKEN(
      NOTICE,
      "A node has the permit to be away, so no other is patched or may reboot.",
      "It returns when that node is well again. `koi permit free` frees it regardless."),

  // Older releases
  UNCLASSIFIED_PROBLEM(
      WARNING,
      "A node with koi 0.3.0 or older has reported a problem, and such a node sends no codes."
          + " Do not silence this code, since it can stand for an outage.",
      "Follow the advice in `koi status`. The problem gets its own code once that node is"
          + " upgraded.");

  private final Severity severity;
  private final String meaning;
  private final String remedy;

  ProblemKind(Severity severity, String meaning, String remedy) {
    this.severity = severity;
    this.meaning = meaning;
    this.remedy = remedy;
  }

  public static boolean has(String code) {
    return Stream.of(values()).anyMatch(kind -> kind.name().equals(code));
  }

  /** One occurrence. Each command in {@code advice} stands between backquotes. */
  public Finding of(String text, String advice) {
    return Finding.of(name(), severity, text, advice);
  }

  public ProblemDescription description() {
    return new ProblemDescription(name(), severity, meaning, remedy);
  }
}
