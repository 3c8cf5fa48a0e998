package dev.staffetta.node;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.properties.CanBeAnnotated;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Finds where our classes use the internals of a library. */
final class InternalUses {
  /** Packages and names by which libraries mark internals, and Ratis' server-side interfaces. */
  private static final Pattern INTERNAL_TYPE =
      Pattern.compile(
          "\\.(impl|internal)\\.|^sun\\.|^org\\.apache\\.ratis\\.(metrics|server\\.(leader|raftlog|storage))\\."
              + "|^org\\.apache\\.pekko\\..*(Internal|Impl$)");

  /**
   * Scala's {@code private[pekko]} is public in bytecode, and Pekko does not always annotate it.
   */
  private static final Pattern UNMARKED_TYPE =
      Pattern.compile(
          "^org\\.apache\\.pekko\\.(remote\\.serialization\\.|.*\\.(\\w+ActorRefProvider|RemoteTransport"
              + "|ClusterHeartbeatSender|RemoteActorRef|Dispatcher|SchedulerException|RouteAdapter)$)");

  private static final Pattern UNMARKED_MEMBER =
      Pattern.compile("clusterCore|\\w+\\$default\\$\\d+");

  private static final Set<String> REFLECTIVE_METHODS =
      Set.of("setAccessible", "trySetAccessible", "privateLookupIn");

  private static final Pattern PEKKO_ACTOR_PATH =
      Pattern.compile("/system/(sharding|cluster|Materializers)\\b");

  private InternalUses() {}

  /** What a class uses: names of types and members, actor paths, or the word "reflection". */
  static Set<String> of(JavaClass ours) throws IOException {
    Set<String> uses = new TreeSet<>();
    Set<JavaClass> targets = new HashSet<>();
    for (Dependency dependency : ours.getDirectDependenciesFromSelf()) {
      targets.add(dependency.getTargetClass().getBaseComponentType());
    }
    for (JavaClass target : targets) {
      if (isInternal(target)) {
        uses.add(topLevelName(target));
      } else if (target.getName().contains(".thirdparty.io.netty.")) {
        uses.add("thirdparty.io.netty");
      }
    }
    for (JavaAccess<?> access : ours.getAccessesFromSelf()) {
      AccessTarget target = access.getTarget();
      if (isReflection(target)) {
        uses.add("reflection");
      } else if (isInternalMember(target)) {
        uses.add(target.getName());
      }
    }
    try (InputStream bytecode = ours.getSource().orElseThrow().getUri().toURL().openStream()) {
      PEKKO_ACTOR_PATH
          .matcher(new String(bytecode.readAllBytes(), StandardCharsets.ISO_8859_1))
          .results()
          .forEach(path -> uses.add(path.group()));
    }
    return uses;
  }

  static String topLevelName(JavaClass type) {
    return type.getName().replaceAll("^.*\\.|\\$.*", "");
  }

  private static boolean isInternal(JavaClass type) {
    String name = type.getName();
    return !name.startsWith("dev.staffetta.")
        && !name.startsWith("java.")
        && (INTERNAL_TYPE.matcher(name).find()
            || UNMARKED_TYPE.matcher(name).find()
            || isMarkedInternal(type)
            || type.getEnclosingClass().filter(InternalUses::isInternal).isPresent());
  }

  private static boolean isReflection(AccessTarget member) {
    return REFLECTIVE_METHODS.contains(member.getName())
        || (member.getName().equals("forName") && member.getOwner().isEquivalentTo(Class.class))
        || member.getOwner().getSimpleName().equals("RatisFields");
  }

  private static boolean isInternalMember(AccessTarget member) {
    return member.getOwner().getName().startsWith("org.apache.pekko.")
        && !isInternal(member.getOwner())
        && (isMarkedInternal(member) || UNMARKED_MEMBER.matcher(member.getName()).matches());
  }

  private static boolean isMarkedInternal(CanBeAnnotated element) {
    return element.isAnnotatedWith("org.apache.pekko.annotation.InternalApi")
        || element.isAnnotatedWith("org.apache.pekko.annotation.InternalStableApi");
  }
}
