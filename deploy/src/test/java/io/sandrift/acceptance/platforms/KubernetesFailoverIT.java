package io.sandrift.acceptance.platforms;

import static io.sandrift.acceptance.platforms.CsiClient.WRITER;
import static io.sandrift.acceptance.platforms.CsiClient.block;
import static io.sandrift.acceptance.platforms.CsiClient.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.load.Program;
import io.sandrift.load.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's procedures for Kubernetes, in their order. Each site has a server, a CSI
 * controller and a real control plane. The test does the work of the sidecars and of a node: it
 * calls the controller, writes the PersistentVolume, and logs in to the volume.
 */
@Tag("long")
@Tag("D8")
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KubernetesFailoverIT {

  /** The one in the manual's example. */
  private static final String PV = "pvc-3f2a9c41-7d0e-4b6a-9c55-1e8f0b7a2d64";

  private static final String VOLUME = "k8s-" + PV;
  private static final String DRIVER = "csi.sandrift.io";
  private static final int BLOCK = 4096;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @TempDir static Path directory;
  private static CsiCluster east;
  private static CsiCluster west;
  private static ControlPlane eastPlane;
  private static ControlPlane westPlane;

  @BeforeAll
  @Timeout(600)
  static void start() throws Exception {
    Program.JQ.require();
    eastPlane = new ControlPlane(directory.resolve("east"));
    westPlane = new ControlPlane(directory.resolve("west"));
    eastPlane.start();
    westPlane.start();
    east = new CsiCluster(directory.resolve("east"));
    west = new CsiCluster(directory.resolve("west"));
    PlatformsPage.pair(east.servers, west.servers);
    east.controller.create(
        claim(PV, 1 << 20, block(WRITER))
            .putParameters("csi.storage.k8s.io/pvc/name", "orders")
            .putParameters("csi.storage.k8s.io/pvc/namespace", "shop"));
    east.write(VOLUME, 0, BLOCK);
    createClaims();
  }

  /** Only {@code shop/orders} is to be saved. It has an owner, and had another volume before. */
  private static void createClaims() throws Exception {
    eastPlane.kubectl("create", "namespace", "shop");
    eastPlane.kubectl("create", "configmap", "owner", "-n", "shop");
    createBound("shop", "orders", "pvc-released", DRIVER);
    eastPlane.kubectl("delete", "pvc", "orders", "-n", "shop");
    createBound("shop", "orders", PV, DRIVER);
    createBound("shop", "cache", "pvc-foreign", "other.example.com");
    createBound("default", "orders", "pvc-elsewhere", DRIVER);
    String owner =
        """
        {"metadata": {"ownerReferences": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "owner", "uid": "%s"}]}}"""
            .formatted(field(eastPlane, "shop", "configmap/owner", ".metadata.uid"));
    eastPlane.kubectl("patch", "pvc", "orders", "-n", "shop", "-p", owner);
  }

  private static void createBound(String namespace, String claim, String volume, String driver)
      throws Exception {
    eastPlane.create(
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {namespace: %s, name: %s}
        spec: {storageClassName: sandrift, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
        """
            .formatted(namespace, claim));
    eastPlane.create(
        """
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: %3$s, annotations: {pv.kubernetes.io/provisioned-by: %4$s}}
        spec:
          storageClassName: sandrift
          accessModes: [ReadWriteOnce]
          capacity: {storage: 1Mi}
          persistentVolumeReclaimPolicy: Delete
          claimRef: {apiVersion: v1, kind: PersistentVolumeClaim, namespace: %1$s, name: %2$s, uid: "%5$s"}
          csi: {driver: %4$s, volumeHandle: k8s-%3$s}
        """
            .formatted(
                namespace,
                claim,
                volume,
                driver,
                field(eastPlane, namespace, "pvc/" + claim, ".metadata.uid")));
    await()
        .atMost(TIMEOUT)
        .until(() -> field(eastPlane, namespace, "pvc/" + claim, ".status.phase").equals("Bound"));
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable part : Arrays.asList(eastPlane, westPlane, east, west)) {
      if (part != null) {
        part.close();
      }
    }
  }

  @Test
  @Order(1)
  void onlyTheNamespacesBoundSandriftClaimsAreSaved() throws Exception {
    follow("Mirror a namespace");
    follow("Save the claims");

    assertThat(Json.MAPPER.readTree(directory.resolve("shop.json").toFile()).path("items"))
        .map(item -> item.at("/metadata/name").asText())
        .containsExactly(PV, "orders");
  }

  @Test
  @Order(2)
  void aTestsClaimIsBoundToACloneWithTheData() throws Exception {
    follow("Test the claims");

    assertThat(volumeOfOrders("shop-test")).isEqualTo(VOLUME + "-test");
    assertThat(west.read(VOLUME + "-test", BLOCK)).matches("x+");
  }

  @Test
  @Order(3)
  void removingTheTestLeavesNothing() throws Exception {
    follow("Remove the test's claims");

    assertThat(westPlane.kubectl("get", "pv,pvc", "-A", "-o", "name")).isEmpty();
    assertThat(run(west, "volume list")).doesNotContain("-test");
  }

  @Test
  @Order(4)
  void theSavedClaimsOutliveARunWithoutTheEast() throws Exception {
    String saved = Files.readString(directory.resolve("shop.json"));
    eastPlane.close();

    shell(PlatformsPage.steps("Save the claims").get(0).command());

    assertThat(directory.resolve("shop.json")).hasContent(saved);
  }

  @Test
  @Order(5)
  void afterAFailoverTheClaimIsBoundToItsData() throws Exception {
    east.write(VOLUME, BLOCK, BLOCK);
    run(west, "mirror sync shop");
    east.servers.server(1).kill();

    follow("Fail over the claims");

    assertThat(volumeOfOrders("shop")).isEqualTo(VOLUME);
    assertThat(west.read(VOLUME, 2 * BLOCK)).matches("x+");
  }

  @Test
  @Order(6)
  void deletingAClaimInTheWestKeepsItsVolume() throws Exception {
    assertThat(field(westPlane, "shop", "pv/" + PV, ".spec.persistentVolumeReclaimPolicy"))
        .isEqualTo("Retain");
  }

  private static String volumeOfOrders(String namespace) throws Exception {
    String volume = field(westPlane, namespace, "pvc/orders", ".spec.volumeName");
    return field(westPlane, namespace, "pv/" + volume, ".spec.csi.volumeHandle");
  }

  private static String field(ControlPlane plane, String namespace, String object, String path)
      throws Exception {
    return plane.kubectl("get", object, "-n", namespace, "-o", "jsonpath={" + path + "}");
  }

  private static void follow(String heading) throws Exception {
    for (PlatformsPage.Step step : PlatformsPage.steps(heading)) {
      if (step.prompt().equals("$")) {
        shell(step.command()).expectSuccess();
      } else {
        run(
            step.prompt().equals("east#") ? east : west,
            step.command().replace("sandrift ", "").replace("--force", "--force --yes"));
      }
    }
  }

  private static Tool.Result shell(String command) throws Exception {
    return Tool.run(
        TIMEOUT,
        "env",
        "--chdir=" + directory,
        "HOME=" + directory,
        "KUBECONFIG=" + eastPlane.kubeconfig() + ":" + westPlane.kubeconfig(),
        "bash",
        "-c",
        command);
  }

  private static String run(CsiCluster site, String command) {
    return Sandrift.runHere(site.servers.liveAdmin(), 0, command);
  }
}
