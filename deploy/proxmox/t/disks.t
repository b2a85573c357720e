#!/usr/bin/perl -T
use v5.36;

use File::Temp qw(tempfile);
use Test::More;

use TestPlugin qw(api_of config content_of node on refused tainted write_to);

my ($plugin, $scfg) = (on('a'), config());
my $MIB = 1 << 20;

sub allocate ($vmid, $name = undef, $kib = 1024) {
    return $plugin->alloc_image('san', $scfg, $vmid, 'raw', $name, $kib);
}

sub volids (@filter) {
    return [sort map { $_->{volid} } $plugin->list_images('san', $scfg, @filter)->@*];
}

sub size_of ($volname) {
    return scalar $plugin->volume_size_info($scfg, 'san', $volname);
}

sub snapshots_of ($volname) {
    return [sort keys $plugin->volume_snapshot_info($scfg, 'san', $volname)->%*];
}

sub import_from ($data, $volname, $may_rename) {
    my $stream = tempfile();
    syswrite $stream, $data;
    sysseek $stream, 0, 0;
    return $plugin->volume_import($scfg, 'san', $stream, $volname, 'raw+size', undef, undef, 0, $may_rename);
}

subtest 'disks are allocated, listed and freed' => sub {
    is allocate(100, undef, 528), 'vm-100-disk-0', 'the first free name is taken';
    is size_of('vm-100-disk-0'), $MIB, 'an EFI disk is rounded up';
    is allocate(100, tainted('vm-100-state-Before_Up')), 'vm-100-state-Before_Up', 'any name will do';
    is size_of(allocate(1000, undef, 1027)), 1027 << 10, 'a larger one has its exact size, as a move needs';
    is_deeply volids(100), ['san:vm-100-disk-0', 'san:vm-100-state-Before_Up'],
        "a guest's disks are listed";
    is_deeply volids(undef, ['san:vm-1000-disk-0']), ['san:vm-1000-disk-0'], 'so are named ones';
    node('a')->save('/etc/pve/priv/storage/other.sandrift-token', $ENV{SANDRIFT_TOKEN});
    is_deeply $plugin->list_images('other', $scfg), [], 'another storage sees none of them';
    refused sub { allocate(100, 'vm-100-disk-0') }, qr/already\ has/x, 'a name is given once';
    refused sub { allocate(100, 'vm-101-disk-0') }, qr/vm-100-/x, "another guest's name is refused";
    refused sub { allocate(100, 'vm-100-../x') }, qr/no\ name/x, 'a path is no name';
    refused sub { allocate(100, undef, 2 << 20) }, qr/quota/x, 'the quota holds';
    refused sub { $plugin->alloc_image('san', $scfg, 100, 'qcow2', undef, 1) }, qr/raw/x,
        'qcow2 is refused';
    $plugin->free_image('san', $scfg, 'vm-100-disk-0') for 1, 2;
    is_deeply volids(100), ['san:vm-100-state-Before_Up'], 'freeing can be repeated';
};

subtest 'two volumes with one label are never guessed between' => sub {
    allocate(105);
    my %labels = ('proxmox/storage' => 'san', 'proxmox/name' => 'vm-105-disk-0');
    api_of()
        ->request(POST => '/v1/volumes',
            body => { name => 'pve-twin', sizeBytes => $MIB, labels => \%labels });
    refused sub { $plugin->free_image('san', $scfg, 'vm-105-disk-0') }, qr/pve-twin/x, 'both are named';
};

subtest 'a disk is rolled back to any snapshot' => sub {
    my $disk = allocate(110);
    write_to($disk, 'one');
    $plugin->volume_snapshot($scfg, 'san', $disk, tainted('First_'));
    write_to($disk, 'two');
    $plugin->volume_snapshot($scfg, 'san', $disk, 'second');
    refused sub { $plugin->volume_snapshot($scfg, 'san', $disk, 'second') }, qr/already/x,
        'a name is given once';
    refused sub { $plugin->volume_rollback_is_possible($scfg, 'san', $disk, 'third') }, qr/no\ snapshot/x,
        'a missing snapshot is noticed beforehand';
    $plugin->activate_volume('san', $scfg, $disk);
    $plugin->volume_snapshot_rollback($scfg, 'san', $disk, 'First_');
    is content_of($disk), 'one', 'the disk has the old data';
    $plugin->rename_snapshot($scfg, 'san', $disk, 'second', 'newer');
    is content_of($disk, tainted('newer')), 'two',
        'the newer snapshot stays, and can be renamed and read';
    my ($volume) = api_of()->list(volumes => { label => "proxmox/name=$disk" });
    is $volume->{locality}, 'auto', 'a disk has the default locality unless its storage says otherwise';
    is_deeply [map { 0 + $_->{published} } api_of()->list(snapshots => { volume => $volume->{name} })],
        [0, 0],
        'no snapshot is left over or published';
    my $clone = $plugin->clone_image($scfg, 'san', $disk, 111, 'newer');
    $plugin->activate_volume('san', $scfg, $disk, 'newer');
    $plugin->volume_snapshot_delete($scfg, 'san', $disk, 'newer') for 1, 2;
    is_deeply snapshots_of($disk), ['First_'], 'an active snapshot is deleted';
    $plugin->free_image('san', $scfg, $disk);
    is content_of($clone), 'two', 'a clone outlives its origin';
};

subtest 'a template has linked clones' => sub {
    my $disk = allocate(120);
    $plugin->volume_snapshot($scfg, 'san', $disk, '__base__');
    write_to($disk, 'golden');
    refused sub { $plugin->clone_image($scfg, 'san', $disk, 121) }, qr/only\ a\ template/x,
        'a disk has none';
    my $base = $plugin->create_base('san', $scfg, $disk);
    my $clone = $plugin->clone_image($scfg, 'san', $base, 121);
    is $clone, 'base-120-disk-0/vm-121-disk-0', 'a clone is named after its template';
    is_deeply [map { $plugin->volume_has_feature($scfg, 'clone', 'san', $_) // 0 } $base, $clone], [1, 0],
        'only the template offers clones';
    is $plugin->rename_volume($scfg, 'san', $clone, 122), 'san:base-120-disk-0/vm-122-disk-0',
        'a clone moves to another guest';
    is_deeply [map { scalar(() = api_of()->list(volumes => { label => "proxmox/guest=$_" })) } 120 .. 122],
        [1, 0, 1], "each disk is labelled with its present guest";
    is_deeply volids(122), ['san:base-120-disk-0/vm-122-disk-0'], 'the list shows its template';
    is content_of('base-120-disk-0/vm-122-disk-0'), 'golden', "it has the data, not an earlier attempt's";
    allocate(123);
    refused sub { $plugin->rename_volume($scfg, 'san', 'vm-123-disk-0', 122, 'vm-122-disk-0') },
        qr/already/x, 'renaming takes no name that is in use';
};

subtest 'a disk is exported and imported' => sub {
    my $data = pack('Q<', $MIB) . 'head' . "\0" x ($MIB - 8) . 'tail';
    is import_from($data, 'vm-130-disk-0', 0), 'san:vm-130-disk-0', 'it keeps its name';
    my $stream = tempfile();
    $plugin->volume_export($scfg, 'san', $stream, 'vm-130-disk-0', 'raw+size', undef, undef, 0);
    sysseek $stream, 0, 0;
    sysread $stream, my $exported, 2 * $MIB;
    ok $exported eq $data, 'the same stream comes back';
    refused sub { import_from($data, 'vm-130-disk-0', 0) }, qr/already/x, 'no disk is overwritten';
    refused sub { import_from(substr($data, 0, 9999), 'vm-130-disk-0', 1) }, qr/too\ early/x,
        'a short stream fails';
    is_deeply volids(130), ['san:vm-130-disk-0'], 'only its own disk is removed';
    is import_from($data, 'base-131-disk-0', 0), 'san:base-131-disk-0', 'a template stays one';
    is_deeply [$plugin->volume_export_formats($scfg, 'san', 'vm-130-disk-0', undef, undef, 1)], [],
        'snapshots are not offered';
};

is_deeply node('a')->leftovers, [], 'nothing is left on the node';

done_testing;
