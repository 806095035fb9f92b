package dev.koi.wire.services;

import dev.koi.core.guard.Leftover;
import dev.koi.core.name.GroupName;
import dev.koi.core.service.ServiceType;
import dev.koi.wire.config.Durations;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads single values of service.conf. Each method throws IllegalArgumentException with the cause.
 */
final class ServiceValues {

  private static final String OCTET = "(?:0|[1-9][0-9]{0,2})";
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(%1$s(?:\\.%1$s){3}|[0-9A-Fa-f]*:[0-9A-Fa-f:]*)(?:/([0-9]{1,3}))?".formatted(OCTET));
  private static final Pattern USER =
      Pattern.compile("[^\\s\\p{Cntrl}:/-][^\\s\\p{Cntrl}:/]{0,255}");
  private static final Pattern DEVICE = Pattern.compile("[!-~&&[^/:]]{1,15}");
  private static final Pattern UNIT = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9:_.\\\\@-]{0,246}");
  private static final Pattern UNIT_SUFFIX =
      Pattern.compile(".*\\.(service|socket|mount|automount|swap|target|path|timer|slice|scope)");
  private static final Pattern MOUNT = Pattern.compile("(?:/[^/]++)++");
  private static final Pattern AGENT = Pattern.compile("(?:ocf::?)?(\\w[\\w.-]*):(\\w[\\w.-]*)");
  private static final Pattern TIME_OF_DAY = Pattern.compile("([01]?[0-9]|2[0-3]):[0-5][0-9]");
  private static final Duration MAX_DURATION = Duration.ofHours(1000);
  private static final int MAX_COUNT = 1000;
  private static final int MAX_COMMAND_WORDS = 200;
  private static final int MAX_COMMAND_CHARS = 16 * 1024;

  private ServiceValues() {}

  static Duration duration(String text) {
    return Durations.parse(text)
        .filter(duration -> duration.isPositive() && duration.compareTo(MAX_DURATION) <= 0)
        .orElseThrow(() -> expected("a duration from 1ms to 1000h, such as 30s", text));
  }

  static int count(String text) {
    int number = text.matches("[0-9]{1,4}") ? Integer.parseInt(text) : 0;
    if (number < 1 || number > MAX_COUNT) {
      throw expected("a whole number from 1 to " + MAX_COUNT, text);
    }
    return number;
  }

  static int syncReplicas(String text) {
    return text.equals("0") ? 0 : count(text);
  }

  static Duration timeOfDay(String text) {
    String time = matching(TIME_OF_DAY, text, "a time of day such as 02:30");
    int colon = time.indexOf(':');
    return Duration.ofHours(Integer.parseInt(time.substring(0, colon)))
        .plusMinutes(Integer.parseInt(time.substring(colon + 1)));
  }

  static GroupName group(String text) {
    if (!GroupName.isLegal(text)) {
      throw expected("the name of a group", text);
    }
    return new GroupName(text);
  }

  static String user(String text) {
    return matching(USER, text, "the name or number of a user");
  }

  static String device(String text) {
    return matching(DEVICE, text, "the name of a network interface, such as eth0");
  }

  static Duration probeTime(String text) {
    return Durations.parse(text)
        .filter(time -> time.toMillis() >= 1 && time.compareTo(Duration.ofSeconds(1)) <= 0)
        .orElseThrow(() -> expected("a duration from 1ms to 1s, such as 6ms", text));
  }

  static ServiceType.Vip vip(String text, @Nullable String device, @Nullable Duration probeTime) {
    String what = "an IPv4 or IPv6 address with an optional prefix length, such as 192.0.2.10/24";
    Matcher parts = ADDRESS.matcher(text);
    if (!parts.matches()) {
      throw expected(what, text);
    }
    InetAddress address;
    try {
      address = InetAddress.ofLiteral(parts.group(1));
    } catch (IllegalArgumentException _) {
      throw expected(what, text);
    }
    if (address instanceof Inet4Address && text.contains(":")) {
      throw expected(what, text);
    }
    int bits = address.getAddress().length * Byte.SIZE;
    Integer prefix = parts.group(2) == null ? null : Integer.valueOf(parts.group(2));
    if (prefix != null && (prefix < 1 || prefix > bits)) {
      throw expected("a prefix length from 1 to " + bits, text);
    }
    if (address.isAnyLocalAddress()
        || address.isMulticastAddress()
        || isBroadcast(address, prefix)) {
      throw expected(
          "the address of one host, not a network, broadcast or multicast address", text);
    }
    return new ServiceType.Vip(parts.group(1), prefix, device, probeTime);
  }

  /** Whether the host part of an IPv4 address is all ones, or all zeros. */
  private static boolean isBroadcast(InetAddress address, @Nullable Integer prefix) {
    if (!(address instanceof Inet4Address)) {
      return false;
    }
    int bits = ByteBuffer.wrap(address.getAddress()).getInt();
    int hostMask = prefix == null || prefix > 30 ? -1 : -1 >>> prefix;
    return (bits & hostMask) == hostMask || (bits & hostMask) == 0;
  }

  static ServiceType.Run run(String text) {
    List<String> words = CommandWords.split(text);
    if (words.isEmpty() || words.getFirst().isEmpty()) {
      throw expected("a program and its arguments", text);
    }
    if (words.size() > MAX_COMMAND_WORDS || text.length() > MAX_COMMAND_CHARS) {
      throw new IllegalArgumentException(
          "at most " + MAX_COMMAND_WORDS + " words and " + MAX_COMMAND_CHARS + " characters");
    }
    return new ServiceType.Run(words);
  }

  /** A name without a suffix is a service, as it is for systemctl. */
  static ServiceType.Systemd systemd(String text) {
    String unit = matching(UNIT, text, "the name of a systemd unit, such as nginx.service");
    return new ServiceType.Systemd(UNIT_SUFFIX.matcher(unit).matches() ? unit : unit + ".service");
  }

  static ServiceType.Ocf ocf(String text, Map<String, String> params) {
    Matcher parts = AGENT.matcher(text);
    if (!parts.matches()) {
      throw expected("PROVIDER:AGENT, such as heartbeat:IPaddr2", text);
    }
    return new ServiceType.Ocf(parts.group(1), parts.group(2), params);
  }

  static Leftover leftover(String text) {
    if (MOUNT.matcher(text).matches()
        || (UNIT.matcher(text).matches() && UNIT_SUFFIX.matcher(text).matches())) {
      return Leftover.named(text);
    }
    if (text.contains("/") || !ADDRESS.matcher(text).matches()) {
      throw expected(
          "an address without a prefix length, the path of a mount, or a systemd unit", text);
    }
    return Leftover.named(vip(text, null, null).address());
  }

  private static String matching(Pattern pattern, String text, String what) {
    if (!pattern.matcher(text).matches()) {
      throw expected(what, text);
    }
    return text;
  }

  private static IllegalArgumentException expected(String what, String found) {
    return new IllegalArgumentException("expected " + what + ", found '" + found + "'");
  }
}
