package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Finding.Kind;
import dev.koi.config.Closest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the form of the statements, and explains those that nothing is written for. */
final class Keywords {

  private record Reason(Kind kind, String text) {}

  private static final String TRACKS = "track_interface{ track_script{ track_file{ track_process{ ";
  private static final String NOTIFIES =
      "notify= notify_master= notify_backup= notify_fault= notify_stop= ";

  /** What is translated, by section. '=' marks a keyword that needs a value, and '{' a block. */
  private static final Map<String, List<String>> TRANSLATED =
      Map.of(
          "",
          split(
              "global_defs{ vrrp_instance={ vrrp_sync_group={ vrrp_script={ vrrp_track_process={"
                  + " track_file={ vrrp_track_file={"),
          "global_defs",
          split("script_user="),
          "vrrp_instance",
          split(
              TRACKS
                  + NOTIFIES
                  + "state= interface= priority= nopreempt preempt preempt_delay="
                  + " dont_track_primary virtual_ipaddress{ virtual_ipaddress_excluded{"
                  + " virtual_routes{"),
          "vrrp_sync_group",
          split(TRACKS + NOTIFIES + "group{ sync_group_tracking_weight global_tracking"),
          "vrrp_script",
          split("script= interval= timeout= weight= rise= fall= user= init_fail"),
          "vrrp_track_process",
          split(
              "process= param_match weight= quorum= quorum_max= delay= terminate_delay= fork_delay="
                  + " full_command"),
          "track_file",
          split("file= weight="),
          "vrrp_track_file",
          split("file= weight="));

  /** Of the other keywords, those without whose value keepalived does not start. */
  private static final Set<String> NEED_VALUE =
      Set.of("router_id", "virtual_router_id", "advert_int", "auth_type", "auth_pass", "version");

  /** keepalived skips the rest of a line that has one of these and its value, without a message. */
  private static final List<String> ONE_VALUE =
      split(
          "state interface priority preempt_delay interval timeout rise fall quorum quorum_max"
              + " delay terminate_delay fork_delay file router_id virtual_router_id advert_int"
              + " version unicast_src_ip mcast_src_ip");

  private static final List<String> NO_VALUE =
      split(
          "nopreempt preempt dont_track_primary init_fail full_command sync_group_tracking_weight"
              + " global_tracking enable_script_security");

  private static final Map<String, Reason> REASONS = new HashMap<>();

  static {
    unneeded(
        "koi does not speak VRRP; `koi init` and `koi join` set up its own protocol and key",
        "virtual_router_id router_id authentication auth_hmac version vrrp_version native_ipv6"
            + " unicast_peer unicast_src_ip unicast_ttl unicast_fault_no_peer check_unicast_src"
            + " vrrp_check_unicast_src old_unicast_checksum mcast_src_ip mcast_dst_ip"
            + " vrrp_mcast_group4 vrrp_mcast_group6 skip_check_adv_addr vrrp_skip_check_adv_addr"
            + " lower_prio_no_advert vrrp_lower_prio_no_advert higher_prio_send_advert"
            + " vrrp_higher_prio_send_advert v3_checksum_as_v2 owner_ignore_adverts"
            + " vrrp_owner_ignore_adverts log_unknown_vrids kernel_rx_buf_size accept"
            + " no_virtual_ipaddress disable_local_igmp");
    unneeded(
        "it tunes keepalived's own processes",
        "debug max_auto_priority min_auto_priority_delay vrrp_priority vrrp_no_swap"
            + " vrrp_rt_priority vrrp_cpu_affinity vrrp_rlimit_rttime vrrp_rlimit_rtime"
            + " process_names process_name vrrp_process_name child_wait_time use_pid_dir"
            + " vrrp_rx_bufs_policy vrrp_rx_bufs_multiplier reload_check_config random_seed"
            + " reload_time_file reload_repeat reload_file config_save_dir tmp_config_directory"
            + " data_use_instance checker_process_name lvs_process_name bfd_process_name"
            + " checker_priority checker_no_swap checker_rt_priority checker_cpu_affinity"
            + " checker_rlimit_rttime checker_rlimit_rtime bfd_priority bfd_no_swap bfd_rt_priority"
            + " bfd_cpu_affinity bfd_rlimit_rttime bfd_rlimit_rtime");
    for (String socket :
        split(
            "vrrp_netlink_cmd vrrp_netlink_monitor lvs_netlink_cmd lvs_netlink_monitor"
                + " process_monitor")) {
      unneeded(
          "it tunes keepalived's own processes",
          socket + "_rcv_bufs " + socket + "_rcv_bufs_force");
    }
    unneeded("koi keeps the other addresses of a subnet anyway", "promote_secondaries");
    explain(
        Kind.DIFFERENT,
        "koi's time.profile sets how soon a failover happens: about 2 s by default",
        "advert_int down_timer_adverts vrrp_down_timer_adverts");
    explain(
        Kind.DIFFERENT,
        "koi announces a moved address on its own schedule, and not periodically",
        "garp_master_delay garp_master_repeat garp_master_refresh garp_master_refresh_repeat"
            + " garp_lower_prio_delay garp_lower_prio_repeat garp_extra_if garp_group"
            + " vrrp_garp_master_delay vrrp_garp_master_repeat vrrp_garp_master_refresh"
            + " vrrp_garp_master_refresh_repeat vrrp_garp_lower_prio_delay"
            + " vrrp_garp_lower_prio_repeat vrrp_garp_interval vrrp_gna_interval vrrp_min_garp"
            + " vrrp_garp_extra_if");
    explain(
        Kind.DIFFERENT,
        "koi runs a script whoever can write to it, and as root if it has no user and"
            + " keepalived_script does not exist; check its permissions yourself",
        "enable_script_security");
    explain(
        Kind.DIFFERENT,
        "koi adds no firewall rules, so the master accepts traffic to its addresses",
        "vrrp_strict strict_mode no_accept vrrp_iptables vrrp_ipsets nftables nftables_priority"
            + " nftables_counters nftables_ifindex");
    explain(
        Kind.DIFFERENT,
        "`koi apply` needs every interface to exist on its node",
        "dynamic_interfaces");
    missing(
        "koi has no virtual MAC addresses: the addresses are on the interface itself",
        "use_vmac use_vmac_addr vmac_xmit_base use_ipvlan vmac_prefix vmac_addr_prefix"
            + " vmac_garp_intvl vrrp_vmac_garp_intvl");
    missing(
        "koi has no IPVS load balancer, so it ends with keepalived; use HAProxy, or go on running"
            + " keepalived without its vrrp_instance blocks",
        "virtual_server virtual_server_group SSL lvs_timeouts lvs_flush lvs_flush_on_stop"
            + " lvs_sync_daemon lvs_sync_daemon_interface lvs_notify_fifo lvs_notify_fifo_script"
            + " lvs_flush_onstop nftables_ipvs nftables_ipvs_priority nftables_ipvs_start_fwmark"
            + " checker_log_all_failures rs_init_notifies no_checker_emails");
    missing(
        "koi sends no mail; use a hook or a webhook in its section notify",
        "notification_email notification_email_from smtp_server smtp_helo_name smtp_connect_timeout"
            + " smtp_alert smtp_alert_vrrp smtp_alert_checker no_email_faults");
    missing(
        "it disappears when keepalived stops; move it into the machine's network configuration",
        "static_ipaddress static_routes static_rules track_group");
    missing(
        "koi has no such notification; its events go to hooks in its section notify",
        "notify_deleted notify_master_rx_lower_pri notify_priority_changes notify_fifo"
            + " notify_fifo_script vrrp_notify_fifo vrrp_notify_fifo_script"
            + " vrrp_notify_priority_changes fifo_write_vrrp_states_on_reload");
    missing(
        "koi has neither SNMP nor D-Bus; it has metrics and an HTTP API",
        "enable_traps enable_snmp_vrrp enable_snmp_keepalived enable_snmp_rfc enable_snmp_rfcv2"
            + " enable_snmp_rfcv3 enable_snmp_checker snmp_socket enable_dbus dbus_service_name");
    missing(
        "to give a script its supplementary groups, write its user as `USER :` or `USER :GROUP`",
        "set_supplementary_groups");
    missing("add the rules in a service's promote, and remove them in demote", "virtual_rules");
    missing("koi has no BFD; a service of type link can check a gateway", "bfd_instance track_bfd");
    missing("koi does not write the file; without it the number is 0", "init_file");
    missing(
        "koi adds the addresses in the network namespace that koinode runs in",
        "net_namespace vrf");
    missing(
        "koi has no equivalent",
        "instance net_namespace_ipvs namespace_with_ipsets linkbeat_use_polling linkbeat_interfaces"
            + " interface_up_down_delays track_src_ip startup_script shutdown_script"
            + " vrrp_startup_delay vrrp_delay_after_boot default_interface umask include_check"
            + " startup_script_timeout shutdown_script_timeout");
  }

  private Keywords() {}

  private static List<String> split(String keywords) {
    return List.of(keywords.split(" ", -1));
  }

  private static void unneeded(String why, String keywords) {
    explain(Kind.NOT_NEEDED, why, keywords);
  }

  private static void missing(String why, String keywords) {
    explain(Kind.NOT_TRANSLATED, why, keywords);
  }

  private static void explain(Kind kind, String why, String keywords) {
    split(keywords).forEach(keyword -> REASONS.put(keyword, new Reason(kind, why)));
  }

  /** Checks the statements of the file or of a section, and those below them. */
  static void check(Statement section, Findings findings) throws ImportException {
    Map<String, String> forms = new HashMap<>();
    TRANSLATED
        .getOrDefault(section.keyword(), List.of())
        .forEach(form -> forms.put(form.replaceAll("[={]", ""), form));
    for (Statement statement : section.children()) {
      String form = forms.get(statement.keyword());
      Reason reason = REASONS.get(statement.keyword());
      listFurtherWords(statement, findings);
      if (form != null) {
        checkForm(statement, form);
        if (section.keyword().isEmpty()) {
          check(statement, findings);
        }
      } else if (reason != null) {
        checkValues(statement);
        findings.whole(reason.kind(), statement, reason.text());
      } else {
        unknown(
            statement, Stream.concat(forms.keySet().stream(), REASONS.keySet().stream()), findings);
      }
    }
  }

  private static void listFurtherWords(Statement statement, Findings findings) {
    int words = statement.words().size();
    if ((ONE_VALUE.contains(statement.keyword()) && words > 2)
        || (NO_VALUE.contains(statement.keyword()) && words > 1)) {
      findings.add(
          Kind.NOT_TRANSLATED,
          statement.place(),
          statement.subject(),
          "the line has further words, and keepalived ignores them too; give each keyword a line");
    }
  }

  private static void checkForm(Statement statement, String form) throws ImportException {
    if (form.contains("=")) {
      statement.word(1);
    }
    if (form.endsWith("{") != (statement.block() != null)) {
      throw statement.error(form.endsWith("{") ? "expected '{' after it" : "it takes no block");
    }
    if (form.endsWith("{") && statement.words().size() > (form.contains("=") ? 2 : 1)) {
      throw statement.error("there is a word too many before '{'");
    }
  }

  private static void checkValues(Statement statement) throws ImportException {
    if (NEED_VALUE.contains(statement.keyword())) {
      statement.word(1);
    }
    if (statement.keyword().equals("authentication")) {
      for (Statement child : statement.children()) {
        checkValues(child);
      }
    }
  }

  /** keepalived skips an unknown line, but would read the lines of an unknown block wrongly. */
  private static void unknown(Statement statement, Stream<String> known, Findings findings)
      throws ImportException {
    String hint =
        Closest.to(statement.subject(), known.sorted())
            .map(meant -> "; did you mean " + meant + "?")
            .orElse("");
    if (statement.block() != null) {
      throw statement.error("keepalived has no such block here" + hint);
    }
    findings.notTranslated(statement, "the import does not know this keyword here" + hint);
  }
}
