package io.sandrift.deploy.csi.wire;

import io.sandrift.deploy.linux.Login;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Converts a volume's iSCSI login parameters ({@link Login}) to and from the CSI publish context,
 * the map of strings that the controller passes to a node. Anyone in the Kubernetes cluster may
 * read that map, so it holds no secret.
 */
public final class PublishContext {

  private PublishContext() {}

  public static Map<String, String> of(Login login) {
    return Map.of(
        "initiator",
        login.initiator(),
        "target",
        login.target(),
        "wwid",
        login.wwid(),
        "portals",
        String.join(",", login.portals()),
        "multipath",
        Boolean.toString(login.multipath()),
        "readOnly",
        Boolean.toString(login.readOnly()),
        "chapUser",
        login.chapUser());
  }

  public static Login login(Map<String, String> context) {
    UnaryOperator<String> field =
        name ->
            CsiException.require(context.getOrDefault(name, ""), name + " in its publish context");
    try {
      return new Login(
          field.apply("initiator"),
          field.apply("target"),
          field.apply("wwid"),
          List.of(field.apply("portals").split(",")),
          Boolean.parseBoolean(field.apply("multipath")),
          Boolean.parseBoolean(field.apply("readOnly")),
          context.getOrDefault("chapUser", ""));
    } catch (IllegalArgumentException e) {
      throw CsiException.invalid("the publish context is not one of this driver");
    }
  }
}
