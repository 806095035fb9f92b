package dev.koi.house;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.List;
import java.util.regex.Pattern;

/** What code can touch outside its JVM, recognised by the members of the JDK that it uses. */
enum Facility {
  FILES(
      "java.nio.file.(Files|FileSystems|FileStore)#.*",
      "java.nio.file.Path#(toRealPath|register)",
      "java.nio.channels.\\w*FileChannel#.*",
      "java.io.(RandomAccess)?File(InputStream|OutputStream|Reader|Writer)?#.*"),
  PROCESSES("java.lang.Process(Builder|Handle)?#.*", "java.lang.Runtime#exec"),
  NETWORK(
      "javax?.net.[\\w.]*(Socket|SocketFactory|Connection|HttpClient|NetworkInterface)#.*",
      "java.net.InetAddress#(getByName|getAllByName|getLocalHost)",
      "java.net.URL#open.*",
      "java.nio.channels.\\w*(Socket|Datagram)Channel#.*"),
  CONSOLE("java.lang.System#(in|out|err|console|exit)", "java.lang.IO#.*"),
  FLUSHES("java.nio.channels.FileChannel#force", "java.io.FileDescriptor#sync");

  private final Pattern members;

  Facility(String... members) {
    this.members = Pattern.compile(String.join("|", members));
  }

  /** The methods that use it, in the classes whose names begin with the prefix. */
  List<String> users(JavaClasses classes, String prefix) {
    return classes.stream()
        .filter(type -> type.getName().startsWith(prefix))
        .flatMap(type -> type.getAccessesFromSelf().stream())
        .filter(this::covers)
        .map(access -> access.getOriginOwner().getName() + "#" + access.getOrigin().getName())
        .distinct()
        .toList();
  }

  private boolean covers(JavaAccess<?> access) {
    return members.matcher(access.getTargetOwner().getName() + "#" + access.getName()).matches();
  }
}
