package io.sandrift.deploy;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.properties.CanBeAnnotated.Predicates.annotatedWith;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.conditions.ArchConditions.have;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.codeUnits;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.constructors;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerVersions;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.time.InstantSource;
import java.util.List;
import java.util.Timer;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Stream;
import org.apache.curator.framework.recipes.cache.CuratorCache;

/** Enforces which packages may use which. */
@AnalyzeClasses(packages = "io.sandrift", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("gate")
class ArchitectureTest {
  @ArchTest
  static void everySerializedTypeKeepsItsNames(JavaClasses classes) throws IOException {
    SerializedNames.assertAllKept(classes);
  }

  @ArchTest
  static void noRequestOrAnswerIsReadByFieldName(JavaClasses classes) {
    ReadsByName.assertOnlyListedClassesDo(classes);
  }

  @ArchTest
  static void theServerSetsNoCallbackAfterConstruction(JavaClasses classes) {
    LateCallbacks.assertOnlyListedFieldsAre(classes);
  }

  @ArchTest
  static final ArchRule packagesHaveNoCycles =
      slices().matching("io.sandrift.(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule theLoadMonitorKnowsNothingOfVolumesOrServers =
      noClasses()
          .that()
          .resideInAPackage("io.sandrift.load..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.sandrift.volume..",
              "io.sandrift.server..",
              "io.sandrift.iscsi..",
              "io.sandrift.client..",
              "io.sandrift.deploy..");

  @ArchTest
  static final ArchRule theVolumeManagerKnowsNothingOfServersOrTheWire =
      noClasses()
          .that()
          .resideInAPackage("io.sandrift.volume..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.sandrift.server..",
              "io.sandrift.iscsi..",
              "io.sandrift.client..",
              "io.sandrift.deploy..");

  @ArchTest
  static final ArchRule theWireProtocolKnowsOnlyItself =
      noClasses()
          .that()
          .resideInAPackage("io.sandrift.iscsi..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.sandrift.client..",
              "io.sandrift.server..",
              "io.sandrift.volume..",
              "io.sandrift.load..",
              "io.sandrift.deploy..");

  @ArchTest
  static final ArchRule theInitiatorKnowsNothingOfTheServersSide =
      noClasses()
          .that()
          .resideInAPackage("io.sandrift.client..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.sandrift.server..",
              "io.sandrift.volume..",
              "io.sandrift.load..",
              "io.sandrift.deploy..");

  /** The layers of the server, as docs/architecture.md lists them. {@code node} may use all. */
  @ArchTest
  static final ArchRule serverAreasUseOnlyTheAreasBelowThem =
      layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .layer("node")
          .definedBy("io.sandrift.server.node..")
          .layer("admin")
          .definedBy("io.sandrift.server.admin..")
          .layer("balance")
          .definedBy("io.sandrift.server.balance..")
          .layer("backup")
          .definedBy("io.sandrift.server.backup..")
          .layer("mirroring")
          .definedBy("io.sandrift.server.mirroring..")
          .layer("disks")
          .definedBy("io.sandrift.server.disks..")
          .layer("hosting")
          .definedBy("io.sandrift.server.hosting..")
          .layer("distribution")
          .definedBy("io.sandrift.server.distribution..")
          .layer("monitoring")
          .definedBy("io.sandrift.server.monitoring..")
          .layer("recovery")
          .definedBy("io.sandrift.server.recovery..")
          .layer("iscsi")
          .definedBy("io.sandrift.server.iscsi..")
          .layer("replication")
          .definedBy("io.sandrift.server.replication..")
          .layer("scsi")
          .definedBy("io.sandrift.server.scsi..")
          .layer("store")
          .definedBy("io.sandrift.server.store..")
          .layer("net")
          .definedBy("io.sandrift.server.net..")
          .layer("block")
          .definedBy("io.sandrift.server.block..")
          .layer("settings")
          .definedBy("io.sandrift.server.settings..")
          .whereLayer("node")
          .mayNotBeAccessedByAnyLayer()
          .whereLayer("admin")
          .mayOnlyAccessLayers(
              "balance",
              "backup",
              "mirroring",
              "disks",
              "hosting",
              "distribution",
              "monitoring",
              "recovery",
              "iscsi",
              "replication",
              "store",
              "net",
              "block")
          .whereLayer("balance")
          .mayOnlyAccessLayers(
              "disks", "monitoring", "iscsi", "replication", "store", "net", "block")
          .whereLayer("backup")
          .mayOnlyAccessLayers("hosting", "recovery", "iscsi", "replication", "net", "block")
          .whereLayer("mirroring")
          .mayOnlyAccessLayers("hosting", "iscsi", "net", "block")
          .whereLayer("disks")
          .mayOnlyAccessLayers("hosting", "recovery", "monitoring", "replication", "store", "block")
          .whereLayer("hosting")
          .mayOnlyAccessLayers("recovery", "iscsi", "replication", "scsi", "store", "net", "block")
          .whereLayer("distribution")
          .mayOnlyAccessLayers("iscsi", "net")
          .whereLayer("monitoring")
          .mayOnlyAccessLayers("iscsi", "store", "net", "block")
          .whereLayer("recovery")
          .mayOnlyAccessLayers("replication", "scsi", "store", "block")
          .whereLayer("iscsi")
          .mayOnlyAccessLayers("scsi", "net")
          .whereLayer("replication")
          .mayOnlyAccessLayers("store", "net", "block")
          .whereLayer("scsi")
          .mayOnlyAccessLayers("block")
          .whereLayer("store")
          .mayOnlyAccessLayers("block")
          .whereLayer("net")
          .mayOnlyAccessLayers("block")
          .whereLayer("block")
          .mayNotAccessAnyLayer()
          .whereLayer("settings")
          .mayNotAccessAnyLayer()
          .ensureAllClassesAreContainedInArchitectureIgnoring(
              resideOutsideOfPackage("io.sandrift.server.."));

  /** The lowest layer of the commands. */
  @ArchTest
  static final ArchRule theLinuxToolsKnowNoCommandAndNoCluster =
      noClasses()
          .that()
          .resideInAPackage("io.sandrift.deploy.linux..")
          .should()
          .dependOnClassesThat(
              resideInAnyPackage(
                      "io.sandrift.deploy..", "io.sandrift.server..", "io.sandrift.volume.cli..")
                  .and(resideOutsideOfPackage("io.sandrift.deploy.linux..")));

  @ArchTest
  static final ArchRule devicesUseOnlyTheLinuxTools =
      noClasses()
          .that()
          .resideInAPackage("io.sandrift.deploy.devices..")
          .should()
          .dependOnClassesThat(
              resideInAnyPackage("io.sandrift.deploy..")
                  .and(
                      resideOutsideOfPackages(
                          "io.sandrift.deploy.devices..", "io.sandrift.deploy.linux..")));

  @ArchTest static final ArchRule onlyTheRootCommandUsesTheCsiDriver = topLayer("csi");
  @ArchTest static final ArchRule onlyTheRootCommandUsesTheHostCommands = topLayer("host");

  @ArchTest
  static final ArchRule onlyTheRootCommandUsesImportAndExport = topLayer("images.command");

  @ArchTest
  static final ArchRule onlyTheCsiDriverUsesGrpc =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.sandrift.deploy.csi..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.grpc..");

  @ArchTest
  static final ArchRule protocolsAndPoliciesDoNoIo =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.sandrift.server.replication.protocol..",
              "io.sandrift.server.mirroring.state..",
              "io.sandrift.server.distribution.policy..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "org.apache.curator..",
              "org.apache.zookeeper..",
              "io.netty.channel..",
              "java.nio.file..",
              "java.nio.channels..");

  @ArchTest
  static final ArchRule scsiAndTheStoreUseNeitherIscsiNorZooKeeper =
      noClasses()
          .that()
          .resideInAnyPackage("io.sandrift.server.scsi..", "io.sandrift.server.store..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.sandrift.iscsi..", "org.apache.curator..");

  @ArchTest
  static final ArchRule onlyTheAdminApiUsesJavalin =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.sandrift.server.admin..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.javalin..");

  /**
   * The exceptions bound their queues and threads, or must interrupt calls that hang. The client
   * library can't use load-monitor.
   */
  @ArchTest
  static final ArchRule backgroundWorkRunsOnAWorker =
      noClasses()
          .that(
              areNot(
                  "Worker",
                  "Daemons",
                  "JscsiBlockDevice",
                  "AdminForwarder",
                  "ServiceListener",
                  "RequestThreads",
                  "PeerQueries",
                  "PeerAddressResolver",
                  "VolumeTargets",
                  "IoThreads"))
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(
              Executors.class,
              ThreadPoolExecutor.class,
              ScheduledThreadPoolExecutor.class,
              Timer.class);

  /** The exceptions follow ephemeral znodes, or znodes that change in transactions. */
  @ArchTest
  static final ArchRule smallTablesInZooKeeperAreZnodeTables =
      noClasses()
          .that(
              areNot(
                  "ZnodeTable",
                  "Membership",
                  "MasterElection",
                  "PartitionMapFollower",
                  "ZooKeeperVolumeCatalog"))
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(CuratorCache.class);

  /** A leader that has been replaced answers ZooKeeper's own sync from its old state. */
  @ArchTest
  static final ArchRule currentStateIsReadAfterAQuorumSync =
      noClasses()
          .should()
          .accessTargetWhere(
              JavaAccess.Predicates.target(name("sync"))
                  .and(
                      JavaAccess.Predicates.targetOwner(
                          resideInAnyPackage("org.apache.zookeeper..", "org.apache.curator.."))));

  /** Java reports an unreadable page of a mapped file as an error at any later point. */
  @ArchTest
  static final ArchRule theServerMapsNoFile =
      noClasses()
          .that()
          .resideInAPackage("io.sandrift.server..")
          .should()
          .accessTargetWhere(
              JavaAccess.Predicates.target(name("map"))
                  .and(JavaAccess.Predicates.targetOwner(assignableTo(FileChannel.class))));

  /** The exceptions limit what clients send, or format what commands print. */
  @ArchTest
  static final ArchRule thereIsOneJsonMapper =
      noClasses()
          .that(areNot("Json", "PlanBody", "RequestBody", "OutputFormat"))
          .should()
          .callConstructorWhere(target(owner(assignableTo(ObjectMapper.class))))
          .orShould()
          .callMethod(JsonMapper.class, "builder");

  @ArchTest
  static final ArchRule serversAreAskedThroughPeerRpc =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.sandrift.server.net.peer")
          .should()
          .callMethodWhere(target(owner(assignableTo(PeerCalls.class))));

  @ArchTest
  static final ArchRule featureSaysWhatAServerKnows =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.sandrift.server.net.peer", "io.sandrift.load.membership")
          .should()
          .accessTargetWhere(
              JavaAccess.Predicates.targetOwner(assignableTo(PeerVersions.class))
                  .and(JavaAccess.Predicates.target(name("knows"))))
          .orShould()
          .callMethod(Member.class, "abilities");

  @ArchTest
  static final ArchRule departuresSayWhetherAServerHasLeft =
      noClasses()
          .should()
          .callMethod(OnlineVolumes.class, "areAllAwayFrom", ServerId.class)
          .because("the node hands that method to Departures, which the others ask");

  @ArchTest
  static final ArchRule nativeCallsAreJudgedByTheirResults =
      noMethods()
          .that()
          .haveModifier(JavaModifier.NATIVE)
          .should()
          .declareThrowableOfType("com.sun.jna.LastErrorException")
          .because("JNA then goes by errno alone, which a call that succeeds may change");

  /** Parts that need each other get their callbacks late, and use a stand-in until then. */
  @ArchTest
  static final ArchRule lateCallbacksAreWired =
      fields()
          .that()
          .haveModifier(JavaModifier.VOLATILE)
          .and()
          .haveRawType(
              annotatedWith(FunctionalInterface.class)
                  .<JavaClass>forSubtype()
                  .or(JavaClass.Predicates.resideInAPackage("java.util.function"))
                  .or(JavaClass.Predicates.belongToAnyOf(Runnable.class, InstantSource.class)))
          .should(
              have(
                  DescribedPredicate.<JavaField>describe(
                      "a setter that the product calls",
                      field ->
                          field.getAccessesToSelf().stream()
                              .filter(
                                  access ->
                                      access.getAccessType() == JavaFieldAccess.AccessType.SET)
                              .map(JavaFieldAccess::getOrigin)
                              .anyMatch(setter -> setter.isMethod() && isCalled(setter)))));

  @ArchTest
  static final ArchRule timersOfEventLoopsAreGuarded =
      codeUnits()
          .that()
          .areDeclaredInClassesThat()
          .resideInAPackage("io.sandrift.server..")
          .should(
              have(
                  DescribedPredicate.<JavaCodeUnit>describe(
                      "a call of FaultHandler.guarded for each timer",
                      code ->
                          countCalls(code, ScheduledExecutorService.class, "schedule")
                              <= countCalls(code, FaultHandler.class, "guarded"))))
          .because("Netty hides the exception of a timer's task");

  /** Records are values, and may have more components. */
  @ArchTest
  static final ArchRule constructorsTakeAtMostEightArguments =
      constructors()
          .that()
          .areDeclaredInClassesThat()
          .areNotRecords()
          .should(
              have(
                  DescribedPredicate.<JavaConstructor>describe(
                      "at most eight parameters",
                      each -> each.getRawParameterTypes().size() <= 8)));

  @ArchTest
  static final ArchRule packagesAreNamedForAFeature =
      noClasses().should().resideInAnyPackage("..util..", "..common..", "..helper..", "..impl..");

  @ArchTest
  static final ArchRule namesSayWhatAClassIs =
      noClasses()
          .should()
          .haveSimpleNameEndingWith("Manager")
          .orShould()
          .haveSimpleNameEndingWith("Helper")
          .orShould()
          .haveSimpleNameEndingWith("Utils");

  private static long countCalls(JavaCodeUnit code, Class<?> owner, String namePrefix) {
    return code.getMethodCallsFromSelf().stream()
        .filter(call -> call.getName().startsWith(namePrefix))
        .filter(call -> call.getTargetOwner().isAssignableTo(owner))
        .count();
  }

  private static ArchRule topLayer(String name) {
    String floor = "io.sandrift.deploy." + name + "..";
    return noClasses()
        .that()
        .resideOutsideOfPackages(floor, "io.sandrift.deploy")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(floor);
  }

  /** All classes but these, and those nested in them. */
  private static DescribedPredicate<JavaClass> areNot(String... names) {
    List<String> exceptions = List.of(names);
    return DescribedPredicate.describe(
        "are none of " + exceptions,
        type -> !exceptions.contains(type.getName().replaceAll(".*\\.|\\$.*", "")));
  }

  /**
   * Follows the methods of the same name that only pass the call on, and those that it overrides.
   */
  private static boolean isCalled(JavaCodeUnit method) {
    return Stream.concat(
            Stream.of(method),
            method.getOwner().getAllRawInterfaces().stream()
                .flatMap(type -> type.getMethods().stream())
                .filter(declared -> declared.getName().equals(method.getName())))
        .flatMap(each -> each.getAccessesToSelf().stream())
        .map(access -> access.getOrigin())
        .anyMatch(
            caller ->
                !caller.getName().equals(method.getName())
                    || (!caller.equals(method) && isCalled(caller)));
  }
}
