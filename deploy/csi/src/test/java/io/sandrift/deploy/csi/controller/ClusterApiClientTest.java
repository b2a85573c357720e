package io.sandrift.deploy.csi.controller;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.volume.api.volumes.VolumeList;
import io.sandrift.volume.cli.AdminOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ClusterApiClientTest {

  @Test
  void anUnreachableApiIsReportedWithEachAddressAndAdviceForKubernetes() throws IOException {
    try (Socket one = new Socket();
        Socket two = new Socket()) {
      String first = closedAddress(one);
      String second = closedAddress(two);
      AdminOption admin =
          CommandLine.populateCommand(new AdminOption(), "--admin", first + "," + second);
      ClusterApiClient cluster = new ClusterApiClient(admin.connectAll(), "", "k8s-");

      assertThatThrownBy(() -> cluster.get("/v1/volumes", VolumeList.class))
          .isInstanceOf(CsiException.class)
          .hasMessageContainingAll("the chart's addresses", first, second, "refused")
          .hasMessageNotContainingAny("--admin", "sandrift demo");
    }
  }

  /** A port that is bound without listening refuses connections. */
  private static String closedAddress(Socket socket) throws IOException {
    socket.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0));
    return "127.0.0.1:" + socket.getLocalPort();
  }
}
