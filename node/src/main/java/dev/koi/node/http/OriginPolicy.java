package dev.koi.node.http;

import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps out pages of other sites. Such a page is known by its Origin header or, if it has pointed
 * its own host name at this node (DNS rebinding), by its Host header.
 */
final class OriginPolicy {

  private static final Pattern HOST =
      Pattern.compile("(\\[[0-9a-f:.]+]|[a-z0-9._-]+?)\\.?(?::[0-9]{1,5})?");
  private static final Pattern ADDRESS = Pattern.compile("\\[.*|[0-9.]+");

  private final Set<String> names;

  /**
   * The host names of this node; {@code *.example.org} stands for one label. Addresses need no
   * listing.
   */
  OriginPolicy(Collection<String> names) {
    this.names =
        names.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
  }

  /** Why the call is refused; null if it is not. */
  @Nullable String refusal(HttpCall call) {
    String host = call.header("host");
    if (host != null && !isOwn(host.toLowerCase(Locale.ROOT))) {
      return "This node is not known by the host name of the request. Use its address, or add the"
          + " name to api.hosts in koi.conf.";
    }
    return refusalOfPage(call);
  }

  /** The same without the check of the host name. */
  static @Nullable String refusalOfPage(HttpCall call) {
    String host = call.header("host");
    String origin = call.header("origin");
    // Either scheme: a proxy in front may have ended TLS.
    boolean otherOrigin =
        origin != null
            && !origin.equalsIgnoreCase("http://" + host)
            && !origin.equalsIgnoreCase("https://" + host);
    String site = call.header("sec-fetch-site");
    boolean otherSite = "cross-site".equals(site) || "same-site".equals(site);
    boolean followedLink =
        call.method().equals("GET") && "document".equals(call.header("sec-fetch-dest"));
    return otherOrigin || (otherSite && !followedLink)
        ? "Requests from other web pages are refused."
        : null;
  }

  private boolean isOwn(String header) {
    Matcher matcher = HOST.matcher(header);
    if (!matcher.matches()) {
      return false;
    }
    String host = matcher.group(1);
    int dot = host.indexOf('.');
    return ADDRESS.matcher(host).matches()
        || host.equals("localhost")
        || names.contains(host)
        || (dot > 0 && names.contains("*" + host.substring(dot)));
  }
}
