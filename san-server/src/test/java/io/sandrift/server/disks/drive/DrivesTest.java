package io.sandrift.server.disks.drive;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.api.disks.Drive;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrivesTest {
  private static final Drive SDB = new Drive("/dev/sdb", "Big Disk 8000", "WRQ1", "04", true);

  @TempDir Path top;

  @Test
  void aDriveIsFoundBeneathLuksAndAPartition() throws IOException {
    write("sdb/dev", "8:16\n");
    write("sdb/sdb1/partition", "1");
    write("sdb/device/vpd_pg80", "\0\u0080\0\6  WRQ1");
    write("sdb/device/enclosure_device:Slot 04", "");
    write("udev/data/b8:16", "E:ID_MODEL=Big_Disk_8000\nE:ID_SERIAL_SHORT=5000c500\n");
    write("dm-0/dm/uuid", "CRYPT-LUKS2-1");
    Files.createSymbolicLink(
        Files.createDirectory(top.resolve("dm-0/slaves")).resolve("sdb1"), top.resolve("sdb/sdb1"));

    assertThat(new Drives(top, top).beneath(top.resolve("dm-0"))).containsExactly(SDB);
  }

  @Test
  void anNvmeDriveHasItsPciSlot() throws IOException {
    write("nvme0n1/dev", "259:0\n");
    write("nvme0n1/device/model", "Fast   \n");
    write("nvme0n1/device/serial", "S1  \n");
    write("udev/data/b259:0", "E:ID_PATH=pci-0000:3b:00.0-nvme-1\n");
    write("bus/pci/slots/6/address", "0000:3a:00\n");
    write("bus/pci/slots/7/address", "0000:3b:00\n");

    assertThat(new Drives(top, top).beneath(top.resolve("nvme0n1")))
        .containsExactly(new Drive("/dev/nvme0n1", "Fast", "S1", "7", false));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          well    | {"smart_status":{"passed":true}}
          well    | {"smartctl":{"exit_status":2}}
          well    | {"smart_status":{"pas
          well    | ''
          well    | {"serial_number":"FORMER","smart_status":{"passed":false}}
          failing | {"serial_number":"WRQ1","smart_status":{"passed":false}}
          well    | {"smart_status":{"passed":false},"nvme_smart_health_information_log":{"critical_warning":2}}
          well    | {"nvme_smart_health_information_log":{"percentage_used":89}}
          worn    | {"nvme_smart_health_information_log":{"percentage_used":90}}
          worn    | {"scsi_grown_defect_list":10}
          failing | {"scsi_pending_defects":{"count":500}}
          worn    | {"ata_smart_attributes":{"table":[{"name":"Current_Pending_Sector","raw":{"value":9}}]}}
          failing | {"ata_smart_attributes":{"table":[{"name":"Current_Pending_Sector","raw":{"value":10}}]}}
          well    | {"ata_smart_attributes":{"table":[{"name":"Raw_Read_Error_Rate","raw":{"value":99999}}]}}
          worn    | {"in_smartctl_database":true,"ata_smart_attributes":{"table":[{"name":"Wear_Leveling_Count","value":7}]}}
          failing | {"ata_smart_attributes":{"table":[{"name":"Pending_Sector_Count","raw":{"value":10}}]}}
          worn    | {"ata_smart_attributes":{"table":[{"name":"Uncorrectable_Error_Cnt","raw":{"value":19}}]}}
          failing | {"ata_smart_attributes":{"table":[{"name":"Reported_Uncorrect","raw":{"value":20}}]}}
          worn    | {"ata_smart_attributes":{"table":[{"name":"Retired_Block_Count","raw":{"value":10}}]}}
          failing | {"ata_device_statistics":{"pages":[{},{"table":[{"name":"Number of Reported Uncorrectable Errors","value":20}]}]}}
          worn    | {"ata_device_statistics":{"pages":[{"table":[{"name":"Percentage Used Endurance Indicator","value":95}]}]}}
          failing | {"scsi_error_counter_log":{"read":{"total_uncorrected_errors":1},"write":{"total_uncorrected_errors":19}}}
          worn    | {"rotation_rate":0,"ata_smart_attributes":{"table":[{"name":"Offline_Uncorrectable","raw":{"value":900}}]}}
          failing | {"rotation_rate":7200,"ata_smart_attributes":{"table":[{"name":"Offline_Uncorrectable","raw":{"value":900}}]}}
          well    | {"in_smartctl_database":true,"ata_smart_attributes":{"table":[{"id":230,"name":"Media_Wearout_Indicator","value":1}]}}
          worn    | {"in_smartctl_database":true,"ata_smart_attributes":{"table":[{"id":233,"name":"Media_Wearout_Indicator","value":1}]}}
          well    | {"in_smartctl_database":true,"ata_smart_attributes":{"table":[{"name":"SSD_Life_Left","value":3,"raw":{"value":97}}]}}
          worn    | {"in_smartctl_database":true,"ata_smart_attributes":{"table":[{"name":"SSD_Life_Left","value":3,"raw":{"value":0}}]}}
          well    | {"endurance_used":{"current_percent":100},"ata_smart_attributes":{"table":[{"name":"SSD_Life_Left","value":0,"raw":{"value":100}}]}}
          worn    | {"endurance_used":{"current_percent":90}}
          failing | {"scsi_grown_defect_list":200}
          well    | {"smart_status":{"passed":false,"scsi":{"asc":11,"ascq":2}}}
          failing | {"smart_status":{"passed":false,"scsi":{"asc":11,"ascq":5}}}
          failing | {"smart_status":{"passed":false},"nvme_smart_health_information_log":{"critical_warning":3}}
          worn    | {"smart_status":{"passed":false},"nvme_smart_health_information_log":{"critical_warning":4,"percentage_used":101,"available_spare":100}}
          failing | {"smart_status":{"passed":false},"nvme_smart_health_information_log":{"critical_warning":4,"percentage_used":101,"available_spare":60}}
          failing | {"smart_status":{"passed":false},"nvme_smart_health_information_log":{"critical_warning":4,"percentage_used":5,"available_spare":100}}
          """)
  void aReportIsJudged(String verdict, String report) throws IOException {
    write("sandrift-smart/sdb.json", report);

    assertThat(
            new Drives(top, top)
                .reportOf(SDB)
                .flatMap(its -> its.warning(0, 0))
                .map(its -> its.isFailing() ? "failing" : "worn")
                .orElse("well"))
        .isEqualTo(verdict);
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(top.resolve(name).getParent());
    Files.writeString(top.resolve(name), text, StandardCharsets.ISO_8859_1);
  }
}
