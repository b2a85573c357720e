#!/usr/bin/perl

# Follows the manual's procedures for Proxmox VE. Guest 100 is a linked clone with a second disk and a
# snapshot, and guest 101 is a container. Neither is on the node that copies the configurations.

use v5.36;

use Test::More;

use TestSite;

my %sites = map { $_ => TestSite->new($_) } qw(east west);
my ($east, $west) = @sites{qw(east west)};
my @disks = qw(san:base-900-disk-0/vm-100-disk-0 san:vm-100-disk-1);
my @clones = map { s/san/san-test/xr } @disks;

# Takes an edit of each command, if the manual asks for one.
sub follow ($heading, $edit = undef) {
    for my $step (TestSite::commands_of($heading)) {
        my ($prompt, $command) = @$step;
        $command = $edit->($command) if $edit;
        next if !$command;
        $sites{ $prompt =~ s/pve-//xr }->enter($command =~ /\ promote\ /x ? "$command --yes" : $command);
    }
    return;
}

# For a section that is meant to fail.
sub attempt ($heading) {
    return eval { follow($heading); 1 };
}

sub copied ($directory = 'east-guests') {
    return [split q{ }, $west->enter("cd $directory && find * -type f | sort")];
}

$east->enter('pvesm add sandrift san --sandrift-token-file token');
my $san = $east->storage('san');
$east->call(alloc_image => 'san', 900, 'raw', undef, 1024);
$east->write_to('san:vm-900-disk-0', 'golden');
$east->clone_image($san, 'san', $east->call(create_base => 'san:vm-900-disk-0'), 100);
$east->call(alloc_image => 'san', $_, 'raw', undef, 1024) for 100, 101;
$east->write_to('san:vm-100-disk-1', 'orders');
$east->write_to('san:vm-101-disk-0', 'container');
$east->volume_snapshot($san, 'san', 'vm-100-disk-1', 'monday');

my $machine = <<"END";
net0: virtio=BC:24:11:00:00:01,bridge=vmbr0
onboot: 1
protection: 1
scsi0: $disks[0],size=1M
scsi1: $disks[1],size=1M
END
my %files = (
    '.members' => '"cluster": { "name": "east", "version": 3, "nodes": 3, "quorate": 1 },',
    'nodes/b/qemu-server/100.conf' => "lock: backup\nparent: monday\n$machine\n[monday]\n$machine",
    'nodes/c/lxc/101.conf' => 'rootfs: san:vm-101-disk-0,size=1M',
    'nodes/c/lxc/102.conf' => 'rootfs: local:102/vm-102-disk-0.raw',
    'nodes/c/pve-ssl.key' => 'secret',
);
$east->host->save("/etc/pve/$_", $files{$_}) for keys %files;

follow('Mirror a guest');
is_deeply $west->volids('san'), [@disks, 'san:vm-101-disk-0'], "the west's storage has the guests' disks";

follow('Copy the configurations');
is_deeply copied(), [qw(b/qemu-server/100.conf c/lxc/101.conf c/lxc/102.conf)],
    "all nodes' machines and containers are copied, and no key";

$east->enter('cd /etc/pve/nodes && mv b/qemu-server/100.conf pve-east/qemu-server && rm -r b c/lxc/102.conf');
follow('Copy the configurations');
my @current = qw(c/lxc/101.conf pve-east/qemu-server/100.conf);
is_deeply copied(), \@current, 'a guest that has left a removed node is there once';
ok + (grep { /102/x } copied('east-guests-old')->@*), "a deleted guest's configuration is kept apart";

# Another node sees the same files, but /etc/pve/qemu-server is its own directory.
$sites{east} = TestSite->new('second');
$sites{east}->enter('cp -r ' . $east->host->path('/etc/pv?/{nodes,.members}') . ' /etc/pve');
follow('Copy the configurations');
is_deeply copied(), \@current, 'a second node makes the same copy';

$sites{east}->enter(q{sed -i 's/"quorate": 1/"quorate": 0/' /etc/pve/.members && rm /etc/pve/nodes/c/lxc/*});
attempt('Copy the configurations');
is_deeply copied(), \@current, 'a node without quorum changes nothing';

$sites{east}->enter('rm -r /etc/pve/{nodes,.members}');
attempt('Copy the configurations');
is_deeply copied(), \@current, 'nor does a node whose /etc/pve is not mounted';
$sites{east} = $east;

$east->enter('mv /etc/pve/nodes/c/lxc/101.conf /etc/pve/lxc');
$east->enter('pct start 101');
follow('Test a guest');
is_deeply $west->disks_of(9100), [qw(golden orders)], 'the test guest starts with the mirrored data';
unlike $west->host->text('/etc/pve/qemu-server/9100.conf'), qr/^(?:net0|onboot)|san:/xm,
    'it has no network and no real disk, and does not start at boot';
is_deeply $west->volids('san-test'), \@clones, 'the test storage has only the clones';

follow('End the test');
is_deeply $west->volids('san-test'), [], 'ending the test deletes the clones';

my %for_container = (100 => 101, 9100 => 9101, qm => 'pct', 'qemu-server' => 'lxc');
follow('Test a guest',
    sub ($command) { $command !~ /\Apvesm/x && $command =~ s/\b(9?100|qm|qemu-server)\b/$for_container{$1}/gxr });
is_deeply $west->disks_of(9101), ['container'], 'a container is tested while the real one runs';

# The disaster strikes during a second test, which has changed a clone and added a disk.
follow('Test a guest', sub ($command) { $command !~ /\Apvesm/x && $command });
$west->enter('qm stop 9100');
$west->write_to($clones[1], 'scribbled');
$west->call(alloc_image => 'san-test', 100, 'raw', undef, 1024);
$west->enter('qm start 9100');
$east->write_to($disks[1], 'more orders');
$west->enter('sandrift mirror sync guest-100');

follow('Fail over the guests');
is_deeply $west->disks_of(100), ['golden', 'more orders'], 'the machine starts with its real disks';
is $west->host->text('/etc/pve/qemu-server/100.conf') . "\n", $machine, 'it has no snapshot and no lock';
is_deeply $west->disks_of(101), ['container'], 'the container starts';
is_deeply $west->disks_of(9100), [qw(golden scribbled)], 'the test guest keeps its clones';
is_deeply $west->volids('san', 100), \@disks, "the real storage has none of the test's disks";
is scalar(split q{ }, $west->enter('sandrift volume list --label proxmox/guest=100 -o json | jq .volumes[].name')), 2,
    "nor do they have the mirror's label";

follow('End the test');
$west->enter('qm stop 100');
$west->enter('qm start 100');
is_deeply $west->disks_of(100), ['golden', 'more orders'], 'ending the test leaves the real disks';

$west->enter('qm stop 100');
$west->write_to($disks[1], 'from the west');
$east->enter('sandrift mirror demote guest-100 && sandrift mirror sync guest-100');
$west->enter('sandrift mirror demote guest-100');
$east->enter('sandrift mirror promote guest-100');
$east->host->save('/etc/pve/qemu-server/100.conf', $machine);
$east->enter('qm start 100');
is_deeply $east->disks_of(100), ['golden', 'from the west'], "the guest moves back with the west's writes";

done_testing;
