#!/usr/bin/perl -T
use v5.36;

use Cwd qw(abs_path);
use Test::More;

use TestPlugin qw(api_of attached_to await_silence config node on refused tainted);

my $scfg = config();
my $MIB = 1 << 20;
local $SIG{__WARN__} = sub ($text) { note $text };

# As a task does that then fills the disk.
sub allocate_copy ($vmid, %settings) {
    return on('a')->alloc_image('san', { %$scfg, %settings }, $vmid, 'raw', undef, 1024);
}

sub allocate (@arguments) {
    local node('a')->{is_daemon} = 1;
    return allocate_copy(@arguments);
}

sub activate ($node, $disk, @snapname) {
    on($node)->activate_volume(tainted('san'), $scfg, tainted($disk), @snapname);
    return (node($node)->logins)[-1];
}

sub deactivate ($node, $disk) {
    return on($node)->deactivate_volume('san', $scfg, $disk);
}

sub path_of ($node, $disk) {
    return scalar on($node)->path($scfg, $disk, 'san');
}

# The disk stays open for as long as the result is kept.
sub opened ($node, $disk) {
    open my $handle, '<', path_of($node, $disk) or die "$!\n";
    return $handle;
}

sub give_guest ($node, $text, $file = 'qemu-server/200.conf') {
    node($_)->remove("/etc/pve/nodes/$_/$file") for qw(a b);
    return node($node)->save("/etc/pve/nodes/$node/$file", $text);
}

subtest 'an active disk is kept while it is open, and grows' => sub {
    my $disk = allocate(210);
    my $login = activate('a', $disk);
    is activate('a', $disk), $login, 'a repeat keeps the session';
    is $login->{settings}{'node.startup'}, 'manual', 'nothing logs in at boot';
    unlike "@{ node('a')->{commands} }", qr/\Q$login->{password}\E/x, 'no command shows the secret';
    ok !node('a')->can_write({ %$login, password => 'x' x 16 }), 'the target wants the secret';
    is_deeply on('a')->qemu_blockdev_options($scfg, 'san', $disk),
        { driver => 'host_device', filename => node('a')->path("/dev/sandrift/san/$disk") },
        'QEMU gets the link';
    like readlink path_of('a', $disk), qr{/by-id/}x, 'the link names no sdX';
    is on('a')->volume_resize($scfg, 'san', $disk, 2 * $MIB + 1, 1), 2 * $MIB + 512, 'the size is rounded up to a block';
    is -s path_of('a', $disk), 2 * $MIB + 512, 'the device has it at once';
    refused sub { on('a')->volume_resize($scfg, 'san', $disk, $MIB) }, qr/Sandrift:/x, 'it never shrinks';
    on('a')->volume_snapshot($scfg, 'san', $disk, 'one');
    my $guest = opened('a', $disk);
    my $session = node('a')->keep_session($login);
    refused sub { deactivate('a', $disk) }, qr/is\ open/x, "it isn't deactivated";
    refused sub { on($_)->free_image('san', $scfg, $disk) }, qr/is\ open|active\ on\ node\ 'a'/x,
        "$_ can't free it"
        for qw(a b);
    refused sub { on('b')->volume_snapshot_rollback($scfg, 'san', $disk, 'one') }, qr/active\ on/x,
        "it isn't rolled back";
    refused sub { on('b')->volume_rollback_is_possible($scfg, 'san', $disk, 'one') }, qr/active\ on/x,
        'another node knows that beforehand';
    ok on('a')->volume_rollback_is_possible($scfg, 'san', $disk, 'one'), 'its own node stops the guest later';
    close $session;
    activate('a', $disk, 'one');
    on('a')->deactivate_volume('san', $scfg, $disk, 'one');
    ok node('a')->can_write($login), "the end of a snapshot's use leaves the disk attached";
    activate('a', $disk, 'one');
    undef $guest;
    deactivate('a', $disk) for 1, 2;
    is attached_to($disk), q{}, 'once closed, it is detached with its idle snapshots';
};

# Proxmox deactivates a disk as soon as qemu-img has filled it, and frees it if that fails.
subtest 'a disk that udev is still probing is released' => sub {
    my $disk = allocate(215);
    activate('a', $disk);
    node('a')->begin_probe(path_of('a', $disk));
    deactivate('a', $disk);
    is attached_to($disk), q{}, 'it is deactivated';
    activate('a', $disk);
    node('a')->begin_probe(path_of('a', $disk));
    on('a')->free_image('san', $scfg, $disk);
    is_deeply on('a')->list_images('san', $scfg, 215), [], 'it is freed';
};

subtest 'a migration fences nobody, and a recovery does' => sub {
    my $disk = allocate(200);
    my $line = "scsi0: san:$disk,size=1M";
    give_guest('a', $line);
    my $old = activate('a', $disk);
    my %harmless = (
        'a migrating guest' => "lock: migrate\n$line",
        'a shared disk' => "$line,shared=1",
        'an unused disk' => "unused0: san:$disk",
        'a disk with a longer name' => "scsi0: san:${disk}1",
    );
    for my $case (sort keys %harmless) {
        give_guest('b', $harmless{$case});
        activate('b', $disk);
        is attached_to($disk), 'a b', "$case stays attached to both nodes";
    }
    give_guest('b', $line);
    {
        local $ENV{PVE_MIGRATED_FROM} = 'a';
        activate('b', $disk);
        ok node('a')->can_write($old), 'the source of a migration still writes';
    }
    {
        local node('b')->{quorum} = 0;
        refused sub { activate('b', $disk) }, qr/no\ quorum/x, 'a node without quorum fences nobody';
    }
    my $guest = opened('a', $disk);
    my $new = activate('b', $disk);
    is_deeply [node('a')->can_write($old), node('b')->can_write($new)], [!1, 1],
        'after a recovery only the new node writes';

    give_guest('a', $line);
    refused sub { activate('a', $disk) }, qr/shut\ out/x, 'the former node must first stop its old guest';
    is attached_to($disk), 'b', 'until then it fences nobody';
    undef $guest;
    isnt activate('a', $disk)->{initiator}, $old->{initiator}, 'then it gets a new name';
    ok !node('a')->can_write($old), 'its old name stays out';
    deactivate($_, $disk) for qw(a b);
};

subtest "a container's new node fences too" => sub {
    my $disk = allocate(220);
    activate('a', $disk);
    give_guest('b', "rootfs: san:$disk,size=1M\n\n[old]\nrootfs: san:$disk,shared=1", 'lxc/220.conf');
    activate('b', $disk);
    is attached_to($disk), 'b', 'the former node is out';
    deactivate($_, $disk) for qw(a b);
};

subtest 'an open disk without a session is cut off only if it is fenced' => sub {
    my $disk = allocate(222);
    my $login = activate('a', $disk);
    my $guest = opened('a', $disk);
    node('a')->set_state($login, 'FAILED');
    refused sub { deactivate('a', $disk) }, qr/is\ open/x, 'an unreachable one keeps its writes';
    give_guest('b', "scsi0: san:$disk", 'qemu-server/222.conf');
    activate('b', $disk);
    deactivate($_, $disk) for qw(a b);
    is_deeply node('a')->leftovers, [], 'a fenced one is logged out';
};

subtest 'a closed disk keeps its session until its cached writes have arrived' => sub {
    my $disk = allocate(226);
    my $login = activate('a', $disk);
    open my $cache, '+<', path_of('a', $disk) or die "$!\n";
    print {$cache} 'cached' and close $cache or die "$!\n";
    node('a')->set_state($login, 'FAILED');
    refused sub { deactivate('a', $disk) }, qr/cached\ writes/x, 'an unreachable one is kept';
    node('a')->set_state($login, 'LOGGED_IN');
    {
        local node('a')->{flush_fails} = 1;
        refused sub { deactivate('a', $disk) }, qr/may\ be\ lost/x, 'a failed flush is reported';
    }
    is attached_to($disk), 'a', 'the node stays attached meanwhile';
    deactivate('a', $disk);
    activate('b', $disk);
    read opened('b', $disk), my $text, length 'cached';
    is $text, 'cached', 'the next node reads the writes';
    deactivate('b', $disk);
};

# As Proxmox asks for it after a copy.
sub size_after_failed_writes ($disk) {
    local node('a')->{flush_fails} = 1;
    my $size = eval { on('a')->volume_size_info($scfg, 'san', $disk) };
    return $size;
}

subtest 'a copy with failed writes fails before Proxmox can delete the source' => sub {
    my $disk = allocate_copy(231);
    activate('a', $disk);
    refused sub { my $size = size_after_failed_writes($disk); $size / 1024 }, qr/copy\ is\ incomplete/x,
        'it has no size';
    is node('a')->{ended}, undef, 'Proxmox can clean up';
    is size_after_failed_writes($disk), $MIB, 'later questions flush nothing';
    deactivate('a', $disk);
};

subtest 'a task that ignores the size of such a copy is ended' => sub {
    my $disk = allocate_copy(232);
    activate('a', $disk);
    my $other_program = opened('a', $disk);
    size_after_failed_writes($disk);
    close $other_program;
    like delete node('a')->{ended}, qr/copy\ is\ incomplete/x, 'it says why';
    deactivate('a', $disk);
};

subtest "a task that has copied a container's disk is ended if writes have failed" => sub {
    my $disk = allocate_copy(261);
    my $device = activate('a', $disk)->{device};
    node('a')->log_in_kernel("critical space allocation error, dev $device, sector 8 op 0x1:(WRITE) flags 0x0");
    refused sub { deactivate('a', $disk) }, qr/copy\ is\ incomplete/x, 'although the flush succeeds';
    like delete node('a')->{ended}, qr/source\ is\ kept/x, "Proxmox can't continue, and delete the source";
    deactivate('a', $disk);
};

subtest "a container's failed move says how to return to the source" => sub {
    local $0 = 'task UPID:a:000004D2:0001E240:677F0000:move_volume:264:root@pam:';
    my $config = "lock: disk\nmp0: %s,mp=/srv,size=1M\nrootfs: local:vm-264-disk-7,size=1M\n";
    node('a')->save('/etc/pve/lxc/264.conf', sprintf $config, 'local:vm-264-disk-8');
    my $disk = allocate_copy(264);
    my $device = activate('a', $disk)->{device};
    node('a')->save('/etc/pve/lxc/264.conf', sprintf $config, "san:$disk");
    node('a')->log_in_kernel("Buffer I/O error on dev $device, logical block 0, lost async page write");
    refused sub { deactivate('a', $disk) }, qr/pct\ unlock\ 264/x, 'it names the commands';
    like delete node('a')->{ended}, qr{back\ to\ 'mp0:\ local:vm-264-disk-8,mp=/srv,size=1M'}x,
        'it quotes the former line';
    deactivate('a', $disk);
};

subtest "a copy isn't blamed for the errors of reads or of other disks" => sub {
    my $disk = allocate_copy(262);
    my $device = activate('a', $disk)->{device};
    node('a')->log_in_kernel("I/O error, dev ${device}a, sector 8 op 0x1:(WRITE) flags 0x0");
    node('a')->log_in_kernel("I/O error, dev $device, sector 8 op 0x0:(READ) flags 0x0");
    deactivate('a', $disk);
    is node('a')->{ended}, undef, 'the task continues';
};

subtest 'a copy whose program has swallowed the error has no size' => sub {
    my $disk = allocate_copy(263);
    my $device = activate('a', $disk)->{device};
    node('a')->log_in_kernel("Buffer I/O error on dev $device, logical block 0, lost async page write");
    refused sub { my $size = on('a')->volume_size_info($scfg, 'san', $disk); $size / 1024 },
        qr/copy\ is\ incomplete/x, 'as after Proxmox has copied an EFI disk';
    deactivate('a', $disk);
};

subtest 'a copy that a running guest has switched to never fails' => sub {
    my $disk = allocate_copy(229);
    activate('a', $disk);
    my $guest = opened('a', $disk);
    local $0 = 'kvm';
    is size_after_failed_writes($disk), $MIB, 'Proxmox can save the new configuration';
    close $guest;
    deactivate('a', $disk);
};

subtest "a snapshot's broken session doesn't keep its disk" => sub {
    my $disk = allocate(228);
    on('a')->volume_snapshot($scfg, 'san', $disk, 'one');
    activate('a', $disk);
    node('a')->set_state(activate('a', $disk, 'one'), 'FAILED');
    deactivate('a', $disk);
    is attached_to($disk), q{}, 'the disk is detached';
};

subtest 'a guest returns to a node that still has its fenced session' => sub {
    my $disk = allocate(227);
    my $old = activate('a', $disk);
    my $guest = opened('a', $disk);
    give_guest('b', "scsi0: san:$disk");
    activate('b', $disk);
    node('a')->set_state($old, 'FAILED');
    give_guest('a', "scsi0: san:$disk");
    my $new = activate('a', $disk);
    is_deeply [map { node('a')->can_write($_) } $old, $new], [!1, 1], 'only its new session writes';
    is_deeply [node('a')->logins], [$new], 'the fenced session has ended';
    deactivate($_, $disk) for qw(a b);
};

subtest 'a disk that was deleted by force is cut off, and one without its label is not' => sub {
    my $disk = allocate(223);
    my $login = activate('a', $disk);
    my $guest = opened('a', $disk);
    node('a')->set_state($login, 'FAILED');
    my ($volume) = api_of()->list(volumes => { label => "proxmox/name=$disk" });
    my $path = "/v1/volumes/$volume->{name}";
    api_of()->request(PUT => "$path/labels", body => { labels => { 'proxmox/name' => undef } });
    refused sub { deactivate('a', $disk) }, qr/is\ open/x, 'the unlabelled one keeps its writes';
    api_of()->request(DELETE => "$path?disconnect=true");
    deactivate('a', $disk);
    is_deeply node('a')->leftovers, [], 'the deleted one is logged out';
};

subtest "a dead node doesn't keep a disk" => sub {
    my $disk = allocate(225);
    activate('b', $disk);
    await_silence($disk);
    refused sub { on('a')->free_image('san', $scfg, $disk) }, qr/active\ on/x, 'a live one between sessions does';
    local node('a')->{offline}{b} = 1;
    on('a')->free_image('san', $scfg, $disk);
    is_deeply on('a')->list_images('san', $scfg, 225), [], 'the disk is freed';
    deactivate('b', $disk);
};

subtest 'all nodes read a template, and none writes it' => sub {
    my $base = on('a')->create_base('san', $scfg, allocate(230));
    give_guest('b', "scsi0: san:$base");
    my $login = activate('a', $base);
    activate('b', $base);
    is attached_to($base), 'a b', 'its owner fences nobody';
    ok !node('a')->can_write($login), 'the target refuses writes';
    deactivate($_, $base) for qw(a b);
};

subtest 'a failed activation leaves nothing' => sub {
    my $disk = allocate(240);
    local node('a')->{wrong_wwid} = 'naa.1234';
    refused sub { activate('a', $disk) }, qr/naa[.]1234/x, 'another disk is refused';
    is attached_to($disk), q{}, 'the attachment is gone';
};

subtest 'a multipath disk is used through its map' => sub {
    my $disk = allocate(250, 'sandrift-multipath' => 1);
    refused sub { activate('a', $disk) }, qr/multipath-tools/x, 'it needs multipathd';
    local node('a')->{multipathd} = 1;
    {
        local node('a')->{recovery_seconds} = 5;
        refused sub { activate('a', $disk) }, qr/late\ write/x, "it needs Sandrift's timeout";
    }
    activate('a', $disk);
    like abs_path(path_of('a', $disk)), qr{/dm-\d+\z}x, 'the link leads to the map';
    on('a')->volume_resize($scfg, 'san', $disk, 2 * $MIB);
    is -s path_of('a', $disk), 2 * $MIB, 'the map grows';
    deactivate('a', $disk);
};

subtest "a fenced multipath disk's waiting I/O fails" => sub {
    my $disk = allocate(255, 'sandrift-multipath' => 1);
    local node('a')->{multipathd} = 1;
    my $login = activate('a', $disk);
    my $guest = opened('a', $disk);
    node('a')->set_state($login, 'FAILED');
    my ($volume) = api_of()->list(volumes => { label => "proxmox/name=$disk" });
    api_of()->request(DELETE => "/v1/volumes/$volume->{name}/attachments/a");
    deactivate('a', $disk);
    ok !node('a')->{is_queueing}, 'its map no longer queues';
};

my %others = (
    'other storage' => sub ($own) { 'iqn.2004-10.com.example:nas' },
    'a snapshot' => sub ($own) { "$own:monday" },
    "another cluster's volume of the same name" => sub ($own) { $own },
);
my $vmid = 260;
for my $kind (sort keys %others) {
    subtest "$kind is spared, even if a discovery has bound it to an iface of version 0.4" => sub {
        my $disk = allocate($vmid++);
        my $login = activate('a', $disk);
        my $other = $others{$kind}->($login->{target});
        my $node = node('a');
        my ($iface) = $node->names('/etc/iscsi/ifaces', qr/\w.*/x);
        my ($file, $session) = ("/etc/iscsi/ifaces/$iface", '/sys/class/iscsi_session/session900');
        unlike $node->text($file), qr/transport_name/x, 'discoveries skip a new iface';
        $node->save($file, "iface.transport_name = tcp\n" . $node->text($file) =~ s/^[#].*\n//gxmr);
        $node->save("/etc/iscsi/nodes/$other/portal/$iface", "iface.iscsi_ifacename = $iface");
        $node->save("$session/ifacename", $iface);
        $node->save("$session/targetname", $other);
        $node->save("$session/device/target900:0:0/900:0:0:0/block/nas/dev", '8:0');
        $node->save('/sys/class/block/nas/device/wwid', 'naa.1234');
        local $node->{logins}{900} = { number => 900, device => 'nas', map => q{} };
        on('a')->activate_storage('san', $scfg);
        unlike $node->text($file), qr/transport_name/x, 'and an old one, after the update';
        deactivate('a', $disk) for 1, 2;
        is_deeply [map { $_->{number} } $node->logins], [900], 'only its session stays';
        ok $node->text("/etc/iscsi/nodes/$other/portal/$iface") && $node->text($file), 'with its record and iface';
        is attached_to($disk), q{}, 'the attachment is gone';
        $node->remove($_) for $file, "$session/ifacename";
        $node->{records} = {};
    };
}

subtest 'active disks outlast the move of the node records' => sub {
    my ($growing, $leaving) = map { allocate($_) } 270, 271;
    activate('a', $_) for $growing, $leaving;
    node('a')->move_records;
    on('a')->volume_resize($scfg, 'san', $growing, 2 * $MIB, 1);
    is -s path_of('a', $growing), 2 * $MIB, 'one grows';
    deactivate('a', $_) for $growing, $leaving;
    is_deeply [node('a')->logins], [], 'both are logged out';
};

refused sub { on('a')->on_add_hook('san', { %$scfg, 'sandrift-adopt' => 0 }, 'sandrift-token' => $ENV{SANDRIFT_TOKEN}) },
    qr/already\ has\ disks/x, "a second Proxmox cluster doesn't take over these disks";

is_deeply node($_)->leftovers, [], "nothing is left on node $_" for qw(a b);

done_testing;
