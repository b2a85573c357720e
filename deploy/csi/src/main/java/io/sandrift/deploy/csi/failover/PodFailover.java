package io.sandrift.deploy.csi.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.deploy.csi.controller.AttachmentCalls;
import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.deploy.csi.wire.IdentityService;
import io.sandrift.load.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the pods of an unresponsive Kubernetes node, so that they restart elsewhere. It fences
 * the node from the pods' volumes first, so it doesn't need to know whether the node is really
 * dead. Every step is idempotent, so all controller instances run it, without a leader election.
 */
public final class PodFailover {

  public static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(PodFailover.class);

  private static final String TAINT = IdentityService.DRIVER + "/fenced";

  /** A node's annotation with the uids of the pods whose moves have begun. */
  private static final String MOVING = IdentityService.DRIVER + "/moving";

  private static final String IN_USE = "kubernetes.io/csi/" + IdentityService.DRIVER + "^";
  private static final String NODES = "/api/v1/nodes/";
  private static final Duration SILENCE = Duration.ofSeconds(15);
  private static final int ROUNDS_BETWEEN_CLEANUPS = 10;

  private final KubernetesClient kubernetes;
  private final AttachmentCalls attachments;
  private final LongSupplier nanoClock;
  private final NodeLeases leases = new NodeLeases();

  /** The tainted nodes that were clean at the last cleanup, and could report ever since. */
  private final Set<String> seenClean = new HashSet<>();

  private long rounds;
  private String lastComplaint = "";

  public PodFailover(
      KubernetesClient kubernetes, AttachmentCalls attachments, LongSupplier nanoClock) {
    this.kubernetes = kubernetes;
    this.attachments = attachments;
    this.nanoClock = nanoClock;
  }

  /** Checks all nodes once. */
  public void checkNodes() {
    Map<String, String> renewals = new HashMap<>();
    if (!attempt(
        () ->
            kubernetes.forEach(
                "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases",
                lease -> renewals.put(name(lease), lease.at("/spec/renewTime").asText())))) {
      leases.forget();
      seenClean.clear();
      return;
    }
    Set<String> overdue = leases.overdue(renewals, nanoClock.getAsLong());
    seenClean.removeAll(overdue);
    if (NodeLeases.areTooMany(overdue.size(), renewals.size())) {
      complain(overdue.size() + " of " + renewals.size() + " nodes are silent, so no pod is moved");
    } else {
      overdue.forEach(node -> attempt(() -> moveLostPods(node)));
    }
    if (++rounds % ROUNDS_BETWEEN_CLEANUPS == 0) {
      Set<String> cleanBefore = Set.copyOf(seenClean);
      seenClean.clear();
      attempt(
          () ->
              kubernetes.forEach(
                  NODES,
                  node -> {
                    if (isTainted(node) && !overdue.contains(name(node))) {
                      attempt(() -> cleanUp(node, cleanBefore.contains(name(node))));
                    }
                  }));
    }
  }

  /** The pods of a node that may be moved, with the ids of their volumes. */
  private Map<JsonNode, List<String>> movablePods(String node) {
    Map<JsonNode, List<String>> volumes = new LinkedHashMap<>();
    List<JsonNode> movable =
        PodVolumes.movable(
            podsOn(node),
            pod -> {
              attempt(() -> volumes.put(pod, PodVolumes.of(pod, kubernetes::get)));
              return !volumes.getOrDefault(pod, List.of()).isEmpty();
            });
    volumes.keySet().retainAll(movable);
    return volumes;
  }

  private List<JsonNode> podsOn(String node) {
    List<JsonNode> pods = new ArrayList<>();
    kubernetes.forEach("/api/v1/pods?fieldSelector=spec.nodeName%3D" + node, pods::add);
    return pods;
  }

  private void moveLostPods(String node) {
    Map<JsonNode, List<String>> pods = movablePods(node);
    JsonNode found = kubernetes.get(NODES + node);
    if (isReady(found)) {
      pods.values().removeIf(volumes -> mayBeInUse(volumes, node));
    }
    if (!pods.isEmpty()) {
      taint(
          found,
          Stream.concat(moving(found).stream(), pods.keySet().stream().map(PodFailover::uid))
              .collect(Collectors.toSet()));
      pods.forEach((pod, volumes) -> attempt(() -> move(pod, volumes, node)));
    }
  }

  private boolean mayBeInUse(List<String> volumes, String node) {
    try {
      return volumes.stream().anyMatch(volume -> attachments.wasActive(volume, node, SILENCE));
    } catch (CsiException refusal) {
      complain(String.valueOf(refusal.getMessage()));
      return true;
    }
  }

  /** A node may return in the middle of a move, and then has a pod whose volume is fenced. */
  private void cleanUp(JsonNode node, boolean wasClean) {
    for (JsonNode pod : podsOn(name(node))) {
      if (moving(node).contains(uid(pod))) {
        move(pod, PodVolumes.of(pod, kubernetes::get), name(node));
      }
    }
    if (!isClean(node)) {
      return;
    }
    // At first, the node's list may be the one that releaseVolumes left. Kubelet corrects it every
    // 10 s. A pod that came before the unstaging would get the fenced disk, and never a new one.
    if (wasClean) {
      untaint(node);
      LOG.info("Node {} has cleaned up, and takes pods again", name(node));
    } else {
      seenClean.add(name(node));
    }
  }

  private void move(JsonNode pod, List<String> volumes, String node) {
    volumes.forEach(volume -> attachments.fence(volume, node));
    // This comes before the deletion: afterwards, nothing would remind a new controller of it.
    releaseVolumes(kubernetes.get(NODES + node), volumes);
    String namespace = pod.at("/metadata/namespace").asText();
    kubernetes.deleteAtOnce("/api/v1/namespaces/" + namespace + "/pods/" + name(pod), uid(pod));
    LOG.warn(
        "Node {} is lost. It is shut out of {}, and pod {}/{} is deleted",
        node,
        volumes,
        namespace,
        name(pod));
  }

  /** Kubernetes attaches a volume elsewhere only when the node no longer lists it. */
  private void releaseVolumes(JsonNode node, List<String> volumes) {
    ObjectNode changes = Json.MAPPER.createObjectNode();
    node.at("/status/volumesInUse")
        .valueStream()
        .filter(used -> volumes.stream().noneMatch(volume -> used.asText().equals(IN_USE + volume)))
        .forEach(changes.putObject("status").putArray("volumesInUse")::add);
    kubernetes.patch(NODES + name(node) + "/status", node, changes);
  }

  /** A node has cleaned up when it uses no volume that it was shut out of. */
  private boolean isClean(JsonNode node) {
    return isReady(node)
        && node.at("/status/volumesInUse")
            .valueStream()
            .map(JsonNode::asText)
            .filter(used -> used.startsWith(IN_USE))
            .allMatch(used -> attachments.isAttached(used.substring(IN_USE.length()), name(node)));
  }

  /** Keeps new pods off a node, and notes the pods that leave it. */
  private void taint(JsonNode node, Set<String> pods) {
    if (isTainted(node) && pods.equals(moving(node))) {
      return;
    }
    ObjectNode changes = withOtherTaints(node);
    changes.withArray("/spec/taints").addObject().put("key", TAINT).put("effect", "NoSchedule");
    changes.withObject("/metadata/annotations").put(MOVING, String.join(",", pods));
    kubernetes.patch(NODES + name(node), node, changes);
  }

  private void untaint(JsonNode node) {
    ObjectNode changes = withOtherTaints(node);
    changes.withObject("/metadata/annotations").putNull(MOVING);
    kubernetes.patch(NODES + name(node), node, changes);
  }

  /** A patch replaces the whole list, so it repeats the taints that aren't the driver's. */
  private static ObjectNode withOtherTaints(JsonNode node) {
    ObjectNode changes = Json.MAPPER.createObjectNode();
    ArrayNode taints = changes.putObject("spec").putArray("taints");
    taints(node).filter(taint -> !isOurs(taint)).forEach(taints::add);
    return changes;
  }

  private static Set<String> moving(JsonNode node) {
    return Stream.of(node.at("/metadata/annotations").path(MOVING).asText("").split(","))
        .filter(uid -> !uid.isEmpty())
        .collect(Collectors.toSet());
  }

  private static String uid(JsonNode pod) {
    return pod.at("/metadata/uid").asText();
  }

  private boolean attempt(Runnable step) {
    try {
      step.run();
      return true;
    } catch (CsiException refusal) {
      complain(String.valueOf(refusal.getMessage()));
      return false;
    }
  }

  private void complain(String complaint) {
    if (!complaint.equals(lastComplaint)) {
      LOG.warn("Failover waits: {}", complaint);
      lastComplaint = complaint;
    }
  }

  private static boolean isReady(JsonNode node) {
    return node.at("/status/conditions")
        .valueStream()
        .anyMatch(
            condition ->
                condition.path("type").asText().equals("Ready")
                    && condition.path("status").asText().equals("True"));
  }

  private static boolean isTainted(JsonNode node) {
    return taints(node).anyMatch(PodFailover::isOurs);
  }

  private static boolean isOurs(JsonNode taint) {
    return taint.path("key").asText().equals(TAINT);
  }

  private static Stream<JsonNode> taints(JsonNode node) {
    return node.at("/spec/taints").valueStream();
  }

  private static String name(JsonNode object) {
    return object.at("/metadata/name").asText();
  }
}
