package io.sandrift.server.disks.drive;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.text.Words;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Interprets the output of {@code smartctl --json}, and decides whether a drive is failing, worn or
 * too hot. Pure. docs/tasks/disks.md lists the same thresholds.
 *
 * <p>ATA attributes go by their names, since makers give one number different meanings, and
 * smartmontools' drivedb.h then renames it.
 *
 * <p>A health check doesn't count if it fails only for heat or the enclosure, or because an NVMe
 * drive without errors and with all its spare has passed its rated writes. Some SSDs use the
 * attribute {@code Offline_Uncorrectable} for other things, so if smartmontools doesn't know the
 * SSD's model, that count makes the drive only worn.
 */
public record SmartReport(JsonNode json, Instant time) {
  private static final int MANY_SECTORS = 10;
  private static final int WORN_PERCENT = 90;

  /** More than the retries of one bad block. */
  private static final int MANY_NEW_ERRORS = 20;

  /** More than one scratch costs a hard disk. An SSD retires whole blocks, as planned. */
  private static final int MANY_NEW_SECTORS = 200;

  /** Bits of NVMe's critical warning. */
  private static final int TEMPERATURE = 2;

  private static final int RELIABILITY = 4;

  /** SCSI's additional sense code WARNING; its qualifier 1 is heat, and 2 the enclosure. */
  private static final int WARNING = 0x0b;

  private static final String PENDING =
      "Current_Pending_Sector|Pending_Sector_Count|Read_Failure_Blk_Ct";
  private static final String OFFLINE = "Offline_Uncorrectable|Uncorrectable_Sector_Ct";
  private static final String UNCORRECTED =
      "Reported_(Uncorrect|UE_Counts)|Uncorrectable_(Error_Cnt|ECC_Cn?t)|Total_Unc_(NAND_Reads|Read_Failures)|Uncor_Read_Error_Ct";
  private static final String REPLACED =
      "Reallocated_(Sector_Ct|Block_Count)|Reallocate_NAND_Blk_Cnt|Retired_Block_Count|New_Bad_Blk_Cnt|Later_Bad_Block";
  private static final String LIFE_LEFT =
      "Wear_Leveling_Count|Percent_Life(time)?_(Remain|Remaining|Used)|Perc_Rated_Life_(Remain|Used)|Lifetime_Left";

  /** False if no drive has answered, as behind a RAID controller. */
  public boolean hasVerdict() {
    return json.at("/smart_status/passed").isBoolean()
        && json.at("/smart_support/available").asBoolean(true);
  }

  /**
   * A warning about the drive's temperature or enclosure. Moving its data would only add to the
   * heat.
   */
  public Optional<String> heat() {
    int qualifier =
        json.at("/smart_status/scsi/asc").asInt() == WARNING
            ? json.at("/smart_status/scsi/ascq").asInt()
            : 0;
    if (qualifier == 1 || (nvme("critical_warning").asInt() & TEMPERATURE) != 0) {
      return Optional.of("its temperature is beyond its limit");
    }
    return qualifier == 2 ? Optional.of("its enclosure is degraded") : Optional.empty();
  }

  /** The uncorrected errors of its lifetime; empty if it doesn't count them. */
  public OptionalLong errors() {
    return Stream.of(
            Stream.of(
                    nvme("media_errors"),
                    json.at("/scsi_error_counter_log/read/total_uncorrected_errors"),
                    json.at("/scsi_error_counter_log/write/total_uncorrected_errors"),
                    json.at("/scsi_error_counter_log/verify/total_uncorrected_errors"))
                .filter(JsonNode::isNumber)
                .mapToLong(JsonNode::asLong)
                .reduce(Long::sum),
            count(UNCORRECTED),
            statistic("Number of Reported Uncorrectable Errors"))
        .flatMapToLong(OptionalLong::stream)
        .findFirst();
  }

  /** The sectors that it has replaced in its lifetime; empty if it doesn't count them. */
  public OptionalLong replaced() {
    JsonNode defects = json.path("scsi_grown_defect_list");
    return defects.isNumber()
        ? OptionalLong.of(defects.asLong())
        : LongStream.concat(
                count(REPLACED).stream(),
                statistic("Number of Reallocated Logical Sectors").stream())
            .findFirst(); // the two may count in different units
  }

  /**
   * @param firstErrors its {@link #errors} when it was first seen
   * @param firstReplaced its {@link #replaced} sectors then
   */
  public Optional<SmartWarning> warning(long firstErrors, long firstReplaced) {
    if (failsForItsMedium()) {
      return failing("it fails its own health check");
    }
    long errors = errors().orElse(0);
    if (errors - firstErrors >= MANY_NEW_ERRORS) {
      return failing(
          "its uncorrected errors have grown from %d to %d".formatted(firstErrors, errors));
    }
    long replaced = replaced().orElse(0);
    boolean isSsd = json.path("rotation_rate").asInt(-1) == 0;
    if (!isSsd && replaced - firstReplaced >= MANY_NEW_SECTORS) {
      return failing(
          "its replaced sectors have grown from %d to %d".formatted(firstReplaced, replaced));
    }
    long pending =
        Math.max(
            most(count(PENDING), statistic("Number of Realloc. Candidate Logical Sectors")),
            json.at("/scsi_pending_defects/count").asLong());
    long unreadable = Math.max(pending, count(OFFLINE).orElse(0));
    // Some SSDs count their reads in attribute 198, and only the database knows which.
    boolean isUnknownSsd = isSsd && !isInDatabase();
    if (unreadable > 0) {
      return Optional.of(
          new SmartWarning(
              (isUnknownSsd ? pending : unreadable) >= MANY_SECTORS,
              "it couldn't read " + Words.counted(unreadable, "sector")));
    }
    if (errors > 0) {
      return worn("it has had " + Words.counted(errors, "uncorrected error"));
    }
    if (replaced >= MANY_SECTORS) {
      return worn("it has replaced " + replaced + " sectors");
    }
    long used = wornPercent();
    return used < WORN_PERCENT
        ? Optional.empty()
        : worn("it has had " + used + " % of its rated writes");
  }

  private boolean failsForItsMedium() {
    if (json.at("/smart_status/passed").asBoolean(true)) {
      return false;
    }
    int bits = nvme("critical_warning").asInt();
    // Some drives doubt their reliability as soon as they have had their rated writes.
    boolean isOnlyOld =
        nvme("percentage_used").asInt() >= 100
            && nvme("available_spare").asInt() >= 100
            && errors().orElse(0) == 0;
    return bits == 0
        ? heat().isEmpty()
        : (bits & ~TEMPERATURE & ~(isOnlyOld ? RELIABILITY : 0)) != 0;
  }

  private long wornPercent() {
    return LongStream.concat(
            LongStream.of(
                nvme("percentage_used").asLong(),
                json.path("scsi_percentage_used_endurance_indicator").asLong(),
                // For ATA, smartctl only guesses this from the attributes.
                json.has("ata_smart_attributes")
                    ? 0
                    : json.at("/endurance_used/current_percent").asLong(),
                statistic("Percentage Used Endurance Indicator").orElse(0)),
            attributes().filter(each -> isInDatabase()).mapToLong(each -> 100 - percentLeft(each)))
        .max()
        .orElse(0);
  }

  private static long percentLeft(JsonNode attribute) {
    String name = attribute.path("name").asText();
    long value = attribute.path("value").asLong(100);
    long raw = attribute.at("/raw/value").asLong();
    if (name.matches("SSD_Life_Left|Remaining_Lifetime_Perc")) {
      // Makers differ in which of the two has it.
      return Math.max(value, raw <= 100 ? raw : 0);
    }
    // At 230, the indicator counts up.
    return name.matches(LIFE_LEFT)
            || (name.equals("Media_Wearout_Indicator") && attribute.path("id").asInt() == 233)
        ? value
        : 100;
  }

  private boolean isInDatabase() {
    return json.path("in_smartctl_database").asBoolean();
  }

  private JsonNode nvme(String field) {
    return json.path("nvme_smart_health_information_log").path(field);
  }

  /** Some makers keep other numbers in the upper bytes. */
  private OptionalLong count(String names) {
    return attributes()
        .filter(each -> each.path("name").asText().matches(names))
        .mapToLong(each -> each.at("/raw/value").asLong() & 0xffff)
        .max();
  }

  /** From ATA's Device Statistics log, which means the same for all makers. */
  private OptionalLong statistic(String name) {
    return elements(json.at("/ata_device_statistics/pages"))
        .flatMap(page -> elements(page.path("table")))
        .filter(each -> each.path("name").asText().equals(name) && each.has("value"))
        .mapToLong(each -> each.path("value").asLong())
        .findFirst();
  }

  private Stream<JsonNode> attributes() {
    return elements(json.at("/ata_smart_attributes/table"));
  }

  private static Stream<JsonNode> elements(JsonNode array) {
    return StreamSupport.stream(array.spliterator(), false);
  }

  private static long most(OptionalLong one, OptionalLong other) {
    return Math.max(one.orElse(0), other.orElse(0));
  }

  private static Optional<SmartWarning> failing(String reason) {
    return Optional.of(new SmartWarning(true, reason));
  }

  private static Optional<SmartWarning> worn(String reason) {
    return Optional.of(new SmartWarning(false, reason));
  }
}
