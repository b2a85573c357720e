package io.sandrift.server.monitoring.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.fault.Fault;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.WorkerStats;
import io.sandrift.server.monitoring.metrics.MachineStats;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.monitoring.ServerUsageView;
import io.sandrift.volume.text.Words;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.management.RuntimeMXBean;
import java.lang.management.ThreadInfo;
import java.time.Instant;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Collects this server's diagnostic files for a support bundle, with secrets removed: its settings,
 * system information, log, internal errors and thread dump. The dashboard shows some of the same
 * data. Safe for all threads.
 */
public final class ServerReport {
  private static final int MAX_FRAMES = 64;
  private static final int MAX_FAULT_CHARACTERS = 8 << 10;
  private static final List<String> PROPERTIES =
      List.of(
          "java.vendor",
          "java.runtime.version",
          "java.vm.name",
          "os.name",
          "os.version",
          "os.arch");

  private final ServerId self;
  private final Map<String, String> settings;
  private final Supplier<Redaction> redaction;
  private final RecentLog log;

  /**
   * @param settings the values in force, by key
   */
  public ServerReport(
      ServerId self, Map<String, String> settings, Supplier<Redaction> redaction, RecentLog log) {
    this.self = self;
    this.settings = settings;
    this.redaction = redaction;
    this.log = log;
  }

  public ServerId server() {
    return self;
  }

  public Redaction redaction() {
    return redaction.get();
  }

  /** The files' texts by their names, without secrets. */
  public Map<String, String> files(int mostLogCharacters) {
    Redaction hidden = redaction.get();
    Map<String, String> files = new LinkedHashMap<>();
    files.put("settings.json", settings().toPrettyString());
    files.put("system.json", hidden.json(system()).toPrettyString());
    files.put("log.txt", log(mostLogCharacters));
    files.put("internal-errors.txt", hidden.text(faults()));
    files.put("workers.json", Json.MAPPER.valueToTree(WorkerStats.all()).toPrettyString());
    files.put("threads.txt", hidden.text(threads()));
    return files;
  }

  /** The values in force by key, without secrets. */
  public JsonNode settings() {
    return redaction.get().json(Json.MAPPER.valueToTree(settings));
  }

  /** The end of the log, without secrets. */
  public String log(int maxCharacters) {
    return redaction.get().text(log.tail(maxCharacters));
  }

  /** The memory that this process uses, and the load of its machine. */
  public static ServerUsageView usage() {
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    return new ServerUsageView(
        Runtime.getRuntime().availableProcessors(),
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
        heap.getUsed(),
        heap.getMax(),
        MachineStats.directBytes());
  }

  /** Leaves out the environment and the values of system properties, where passwords are usual. */
  private static JsonNode system() {
    RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
    ObjectNode view =
        Json.MAPPER
            .createObjectNode()
            .put(
                "version",
                Objects.requireNonNullElse(
                    ServerReport.class.getPackage().getImplementationVersion(), "development"))
            .put("now", Instant.now().toString())
            .put("timeZone", ZoneId.systemDefault().toString())
            .put("uptimeSeconds", runtime.getUptime() / 1000);
    view.setAll(AnswerJson.write(usage()));
    PROPERTIES.forEach(name -> view.put(name, System.getProperty(name)));
    ArrayNode options = view.putArray("javaOptions");
    for (String option : runtime.getInputArguments()) {
      options.add(
          option.matches("-XX:\\w+=[\\d.]+[kKmMgG]?")
              ? option
              : option.replaceFirst("(?s)=.*", "=" + Redaction.HIDDEN));
    }
    ObjectNode collections = view.putObject("garbageCollectionMillis");
    ManagementFactory.getGarbageCollectorMXBeans()
        .forEach(each -> collections.put(each.getName(), each.getCollectionTime()));
    return view;
  }

  /** The log may no longer hold these. */
  private static String faults() {
    return FaultHandler.kept().stream()
        .map(Fault::describe)
        .map(text -> Words.shortened(text, MAX_FAULT_CHARACTERS))
        .collect(Collectors.joining("\n"));
  }

  private static String threads() {
    StringBuilder dump = new StringBuilder();
    for (ThreadInfo thread :
        ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, MAX_FRAMES)) {
      dump.append('"').append(thread.getThreadName()).append("\" ").append(thread.getThreadState());
      if (thread.getLockName() != null) {
        dump.append(" on ").append(thread.getLockName());
      }
      if (thread.getLockOwnerName() != null) {
        dump.append(" owned by \"").append(thread.getLockOwnerName()).append('"');
      }
      for (StackTraceElement frame : thread.getStackTrace()) {
        dump.append("\n\tat ").append(frame);
      }
      dump.append("\n\n");
    }
    return dump.toString();
  }
}
