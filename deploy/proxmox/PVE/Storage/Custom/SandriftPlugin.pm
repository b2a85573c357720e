package PVE::Storage::Custom::SandriftPlugin;

# Sandrift as a storage of Proxmox VE. This module translates Proxmox's calls, whose signatures it
# must follow. Later versions of Proxmox may pass more arguments, so each signature ends with @.

use v5.36;

use JSON;
use List::Util qw(max min);

use PVE::Storage::Custom::Sandrift::Activation;
use PVE::Storage::Custom::Sandrift::Api;
use PVE::Storage::Custom::Sandrift::Catalog;
use PVE::Storage::Custom::Sandrift::FailedCopy;
use PVE::Storage::Custom::Sandrift::Host;
use PVE::Storage::Custom::Sandrift::KernelLog;
use PVE::Storage::Custom::Sandrift::Records;
use PVE::Storage::Custom::Sandrift::Stream;

use parent qw(PVE::Storage::Plugin);

my $NEWEST_API = 17;
my $LIST_SECONDS = 10;
my $TOKEN = 'sandrift-token';
my $TOKEN_FILE = 'sandrift-token-file';
my $TEST_OF = 'sandrift-test-of';
my $BASE_SNAPSHOT = '__base__';
my $FORMAT = 'raw+size';

# The states of a disk in which it has a feature.
my %FEATURES = (
    snapshot => { current => 1, snap => 1 },
    clone => { base => 1, snap => 1 },
    template => { current => 1 },
    copy => { base => 1, current => 1, snap => 1 },
    rename => { current => 1 },
    sparseinit => { base => 1, current => 1 },
);

# For each new disk, until its writes are checked: the process that has created it, and the kernel's
# log since then. A task inherits these from its daemon.
my %new_disks;

push @PVE::Storage::Plugin::SHARED_STORAGE, type();    ## no critic (ProhibitPackageVars)

# Configuration

sub api (@) {
    return min(PVE::Storage->APIVER, $NEWEST_API);
}

sub type (@) {
    return 'sandrift';
}

sub plugindata (@) {
    return {
        content => [{ images => 1, rootdir => 1 }, { images => 1, rootdir => 1 }],
        format => [{ raw => 1 }, 'raw'],
        'sensitive-properties' => { $TOKEN => 1, $TOKEN_FILE => 1 },
    };
}

sub properties (@) {
    return {
        'sandrift-addresses' => {
            type => 'string',
            description => 'The admin APIs of the servers, separated by commas.',
        },
        $TOKEN => {
            type => 'string',
            description => "The token itself, for callers of Proxmox's API. On a command line, use $TOKEN_FILE.",
        },
        $TOKEN_FILE => {
            type => 'string',
            description => 'A file with the token of an admin who is bound to a prefix. It is read once.',
        },
        'sandrift-ca' => {
            type => 'string',
            description => "The file of the authority that signed the servers' certificates.",
        },
        'sandrift-cluster' => {
            type => 'string',
            description => "The cluster's id. It is filled in when the storage is added.",
        },
        'sandrift-adopt' => {
            type => 'boolean',
            description => 'Whether a storage that is added may take over the disks of an earlier one.',
        },
        $TEST_OF => {
            type => 'string',
            description => "Another storage's id. This one then holds only the clones that a mirror's test makes of its disks.",
        },
        'sandrift-replicas' => {
            type => 'integer',
            minimum => 1,
            maximum => 3,
            description => "The number of copies of new disks. The default is the cluster's.",
        },
        'sandrift-partitions' => {
            type => 'integer',
            minimum => 1,
            maximum => 1024,
            description => "The number of partitions of new disks, which their linked clones share. The default is 64 up to 8 TiB.",
        },
        'sandrift-disk-class' => {
            type => 'string',
            description => "The class of the servers' disks that hold new disks, such as ssd. The default is any.",
        },
        'sandrift-locality' => {
            type => 'string',
            enum => [qw(striped local auto)],
            description => 'Whether a new disk has a whole copy at the server that serves it. The default is the setting volume.locality.',
        },
        'sandrift-compression' => {
            type => 'string',
            enum => [qw(off cold)],
            description => 'Whether the cold data of a new disk are compressed. The default is the setting volume.compression.',
        },
        'sandrift-multipath' => {
            type => 'boolean',
            description => 'Whether nodes reach new disks by several paths.',
        },
    };
}

sub options (@) {
    my @all = (keys properties()->%*, qw(nodes disable content format bwlimit));
    my %options = map { $_ => { optional => $_ ne 'sandrift-addresses' } } @all;
    $options{$TEST_OF}{fixed} = 1;
    return \%options;
}

sub on_add_hook ($class, $storeid, $scfg, %sensitive) {
    my $token = $class->_given_token(\%sensitive) // die "$TOKEN_FILE is missing\n";
    $scfg->{'sandrift-cluster'} = $class->_check($storeid, $scfg, $token);
    my $catalog = $class->_catalog($storeid, $scfg, $class->_api($storeid, $scfg, $token));
    die "the token's prefix already has disks of a storage '$storeid'. If they are another Proxmox cluster's,"
        . " use another prefix; if they are this one's, add --sandrift-adopt 1\n"
        if !$scfg->{'sandrift-adopt'} && !length $scfg->{$TEST_OF} && $catalog->disks;
    $class->host->save(_token_file($storeid), $token);
    return;
}

# Before API 13, Proxmox passes only the changes.
sub on_update_hook ($class, $storeid, $update, %sensitive) {
    my $scfg = PVE::Storage::config()->{ids}{$storeid};
    return $class->on_update_hook_full($storeid, $scfg, $update, [], \%sensitive);
}

sub on_update_hook_full ($class, $storeid, $scfg, $update, $delete, $sensitive, @) {
    my $token = $class->_given_token($sensitive);
    die "$TOKEN can be replaced, but not removed\n" if exists $sensitive->{$TOKEN} && !defined $token;
    my @deleted = ($delete // [])->@*;

    # A storage can be disabled while its cluster is away.
    return if !defined $token && !grep { /\Asandrift-(?:addresses|ca|cluster)\z/x } keys %$update, @deleted;
    my %next = (%$scfg, %$update);
    delete @next{@deleted};
    $update->{'sandrift-cluster'} = $class->_check($storeid, \%next, $token);
    return if !defined $token;
    my $former = eval { $class->_api($storeid, \%next)->quota->{prefix} };
    die "the new token must have the prefix '$former', or it can't see this storage's disks\n"
        if $former && $former ne $class->_api($storeid, \%next, $token)->quota->{prefix};
    $class->host->save(_token_file($storeid), $token);
    return;
}

sub on_delete_hook ($class, $storeid, @) {
    $class->host->remove(_token_file($storeid));
    return;
}

# The storage

# Proxmox calls this every few seconds, so an update mends the node without a restart.
sub activate_storage ($class, @) {
    PVE::Storage::Custom::Sandrift::Records->new($class->host)->hide_ifaces;
    return 1;
}

sub deactivate_storage (@) {
    return 1;
}

sub get_identity ($class, $scfg, $storeid, @) {
    return $class->_api($storeid, $scfg)->quota->{clusterId};
}

sub status ($class, $storeid, $scfg, @) {
    my $api = $class->_api($storeid, $scfg);
    my $quota = $api->quota;
    my $used = $quota->{usedBytes} // 0;
    my $free = int($quota->{freeBytes} / _replicas($api, $scfg));
    $free = min($free, max(0, $quota->{quotaBytes} - $used)) if $quota->{quotaBytes};
    return ($used + $free, $free, $used, 1);
}

sub list_images ($class, $storeid, $scfg, $vmid = undef, $vollist = undef, @) {
    my @images;
    for my $disk ($class->_catalog($storeid, $scfg)->disks(timeout => $LIST_SECONDS)) {
        my $volname = _volname($disk->{base}, $disk->{name});
        my $owner = eval { ($class->parse_volname($volname))[2] } or next;
        my $volid = "$storeid:$volname";
        next if $vollist ? !grep { $_ eq $volid } @$vollist : defined $vmid && $owner != $vmid;
        my %image = (volid => $volid, vmid => $owner, format => 'raw', parent => $disk->{base});
        push @images, { %image, size => $disk->{bytes}, used => $disk->{used}, ctime => $disk->{created} };
    }
    return \@images;
}

# Names

sub parse_volname ($class, $volname, @) {
    my $rest = qr/-(\d+)-[\w.-]+/xa;
    my ($base, $base_vmid, $name, $kind, $vmid) = $volname =~ m{\A(?:(base$rest)/)?((vm|base)$rest)\z}x
        or die "'$volname' is no name of a Sandrift disk, such as vm-100-disk-0\n";
    return ('images', $name, $vmid, $base, $base_vmid, $kind eq 'base', 'raw');
}

sub path ($class, $scfg, $volname, $storeid, $snapname = undef, @) {
    my ($type, $name, $vmid) = $class->parse_volname($volname);
    my $link = PVE::Storage::Custom::Sandrift::Activation::link_of(
        _storeid($storeid), $name, _snapname($snapname),
    );
    my $path = $class->host->path($link);
    return wantarray ? ($path, $vmid, $type) : $path;
}

sub qemu_blockdev_options ($class, $scfg, $storeid, $volname, $machine = undef, $options = undef, @) {
    my $path = $class->path($scfg, $volname, $storeid, ($options // {})->{'snapshot-name'});
    return { driver => 'host_device', filename => $path };
}

sub volume_has_feature ($class, $scfg, $feature, $storeid, $volname, $snapname = undef, @) {
    my $is_base = ($class->parse_volname($volname))[5];
    my $state = $is_base ? 'base' : 'current';
    return ($FEATURES{$feature} // {})->{ $snapname ? 'snap' : $state };
}

# Disks

sub alloc_image ($class, $storeid, $scfg, $vmid, $format, $name, $kib, @) {
    die "Sandrift holds raw disks only, and not $format\n" if $format ne 'raw';
    $name ||= $class->find_free_diskname($storeid, $scfg, $vmid);
    my $host = $class->host;
    $class->_require_space($storeid, $scfg, $kib * 1024) if $host->is_moving_container;
    my $config = $host->is_moving_container && $host->text(_container_file($vmid));
    my $log = $host->is_task && PVE::Storage::Custom::Sandrift::KernelLog->new($host);
    $class->_catalog($storeid, $scfg)->create(
        $class->_new_name($name, $vmid), $kib * 1024,
        $scfg->{'sandrift-replicas'} ? (replicas => 0 + $scfg->{'sandrift-replicas'}) : (),
        $scfg->{'sandrift-partitions'} ? (partitions => 0 + $scfg->{'sandrift-partitions'}) : (),
        $scfg->{'sandrift-disk-class'} ? (diskClass => $scfg->{'sandrift-disk-class'}) : (),
        $scfg->{'sandrift-locality'} ? (locality => $scfg->{'sandrift-locality'}) : (),
        $scfg->{'sandrift-compression'} ? (compression => $scfg->{'sandrift-compression'}) : (),
        multipath => $scfg->{'sandrift-multipath'} ? JSON::true : JSON::false,
    );
    $new_disks{"$storeid:$name"} = { pid => $$, log => $log, vmid => $vmid, config => $config } if $log;
    return $name;
}

sub free_image ($class, $storeid, $scfg, $volname, @) {
    my ($catalog, $activation, $name) = $class->_open($storeid, $scfg, $volname);
    delete $new_disks{"$storeid:$name"};
    my $disk = $catalog->find($name) or return $activation->forget;
    return $activation->while_detached($disk, sub { $catalog->remove($disk) });
}

sub volume_size_info ($class, $scfg, $storeid, $volname, $timeout = undef, @) {
    my ($catalog, $activation, $name) = $class->_open($storeid, $scfg, $volname);
    if (my $failure = _failure_of_new_disk($storeid, $name, $activation)) {
        return PVE::Storage::Custom::Sandrift::FailedCopy->new($class->host, $failure);
    }
    my $disk = $catalog->disk($name, timeout => $timeout || $LIST_SECONDS);
    return wantarray ? ($disk->{bytes}, 'raw', $disk->@{qw(used base created)}) : $disk->{bytes};
}

sub volume_resize ($class, $scfg, $storeid, $volname, $bytes, $running = undef, $snapname = undef, @) {
    die "a snapshot can't be resized\n" if $snapname;
    my ($catalog, $activation, $name) = $class->_open($storeid, $scfg, $volname);
    my $size = $catalog->grow($catalog->disk($name), $bytes);
    $activation->await_size($size);
    return $size;
}

sub rename_volume ($class, $scfg, $storeid, $volname, $vmid, $new_name = undef, @) {
    my ($catalog, $activation, $name) = $class->_open($storeid, $scfg, $volname);
    die "a template's disk can't be renamed: its clones are named after it\n" if $name =~ /\Abase-/x;
    $new_name = $class->_new_name($new_name || $class->find_free_diskname($storeid, $scfg, $vmid));
    $catalog->require_free($new_name);
    my $disk = $catalog->disk($name);
    $activation->while_detached($disk, sub { $catalog->set_name($disk, $new_name) });
    return "$storeid:" . _volname($disk->{base}, $new_name);
}

sub create_base ($class, $storeid, $scfg, $volname, @) {
    my ($catalog, $activation, $name) = $class->_open($storeid, $scfg, $volname);
    my $new_name = $name =~ s/\Avm-/base-/xr;
    die "disk '$name' is a template already\n" if $new_name eq $name;
    if (my $failure = _failure_of_new_disk($storeid, $name, $activation)) {
        die "the copy is incomplete: $failure\n";
    }
    $catalog->require_free($new_name);
    my $disk = $catalog->disk($name);
    my $convert = sub {

        # The guest may have written since an earlier attempt took its snapshot.
        _renew_base($catalog, $disk);
        $catalog->set_name($disk, $new_name);
    };
    $activation->while_detached($disk, $convert);
    return _volname($disk->{base}, $new_name);
}

sub clone_image ($class, $scfg, $storeid, $volname, $vmid, $snapname = undef, @) {
    my ($catalog, undef, $name) = $class->_open($storeid, $scfg, $volname);
    die "only a template or a snapshot can be cloned\n" if !$snapname && $name !~ /\Abase-/x;
    my $disk = $catalog->disk($name);
    my $snapshot = $snapname ? $catalog->snapshot($disk, $snapname) : _base($catalog, $disk);
    my $new_name = $class->find_free_diskname($storeid, $scfg, $vmid);
    my $base = $snapname ? undef : $name;
    $catalog->clone($new_name, $snapshot, $base);
    return _volname($base, $new_name);
}

# Activation

sub activate_volume ($class, $storeid, $scfg, $volname, $snapname = undef, @) {
    my (undef, $activation) = $class->_open($storeid, $scfg, $volname);
    $activation->activate(_snapname($snapname));
    return 1;
}

sub deactivate_volume ($class, $storeid, $scfg, $volname, $snapname = undef, @) {
    my (undef, $activation, $name) = $class->_open($storeid, $scfg, $volname);

    # This is Proxmox's only call after it has copied a container's disk. It would take an error for a
    # warning, and then delete the source.
    my $new = $new_disks{"$storeid:$name"};
    if (my $failure = !$snapname && _failure_of_new_disk($storeid, $name, $activation)) {
        my $why = "the copy is incomplete, and its source is kept: $failure. "
            . $class->_way_back($new, "$storeid:$name");
        $class->host->end_task($why);
        die "$why\n";
    }
    $activation->deactivate(_snapname($snapname));
    return 1;
}

sub map_volume ($class, $storeid, $scfg, $volname, $snapname = undef, @) {
    $class->activate_volume($storeid, $scfg, $volname, $snapname);
    return scalar $class->path($scfg, $volname, $storeid, $snapname);
}

# Snapshots

sub volume_snapshot_needs_fsfreeze (@) {
    return 1;
}

sub volume_snapshot ($class, $scfg, $storeid, $volname, $snapname, @) {
    my ($catalog, undef, $name) = $class->_open($storeid, $scfg, $volname);
    return $catalog->take_snapshot($catalog->disk($name), _snapname($snapname));
}

sub volume_snapshot_delete ($class, $scfg, $storeid, $volname, $snapname, @) {
    my ($catalog, $activation, $name) = $class->_open($storeid, $scfg, $volname);
    my $snapshot = $catalog->find_snapshot($catalog->disk($name), $snapname) or return;
    $activation->deactivate(_snapname($snapname));
    return $catalog->remove_snapshot($snapshot);
}

sub volume_snapshot_info ($class, $scfg, $storeid, $volname, @) {
    my ($catalog, undef, $name) = $class->_open($storeid, $scfg, $volname);
    my $disk = $catalog->find($name) or return {};
    my %info;
    for my $each ($catalog->snapshots($disk)) {
        $info{ $each->{name} } =
            { id => $each->{id}, timestamp => $each->{created}, 'virtual-size' => $each->{bytes} };
    }
    return \%info;
}

# Proxmox asks this for all disks of a guest before it stops the guest and changes the first.
sub volume_rollback_is_possible ($class, $scfg, $storeid, $volname, $snapname, @) {
    my ($catalog, $activation, $name) = $class->_open($storeid, $scfg, $volname);
    my $disk = $catalog->disk($name);
    my $snapshot = $catalog->snapshot($disk, $snapname);
    die "snapshot '$snapname' of disk '$name' may have lost data;"
        . " to use it all the same, run 'sandrift snapshot rollback $snapshot->{id} --accept-loss'\n"
        if $snapshot->{is_damaged};
    die "disk '$name' is protected; see 'sandrift volume unprotect $disk->{id}'\n" if $disk->{is_protected};
    $activation->require_unused_elsewhere($disk);
    return 1;
}

sub volume_snapshot_rollback ($class, $scfg, $storeid, $volname, $snapname, @) {
    my ($catalog, $activation, $name) = $class->_open($storeid, $scfg, $volname);
    my $disk = $catalog->disk($name);
    my $snapshot = $catalog->snapshot($disk, $snapname);
    return $activation->while_detached($disk, sub { $catalog->roll_back($snapshot) });
}

sub rename_snapshot ($class, $scfg, $storeid, $volname, $snapname, $new_name, @) {
    my ($catalog, $activation, $name) = $class->_open($storeid, $scfg, $volname);
    my $disk = $catalog->disk($name);
    my $snapshot = $catalog->snapshot($disk, $snapname);
    $catalog->require_free_snapshot($disk, _snapname($new_name));
    $activation->deactivate(_snapname($snapname));
    return $catalog->set_name($snapshot, $new_name);
}

# Moves between clusters

sub volume_import_formats ($class, $scfg, $storeid, $volname, $snapname, $since, $with_snapshots, @) {
    return defined $since || $with_snapshots ? () : $FORMAT;
}

sub volume_export_formats ($class, @arguments) {
    return $class->volume_import_formats(@arguments);
}

sub volume_export ($class, $scfg, $storeid, $stream, $volname, $format, $snapname, $since, $with_snapshots, @)
{
    _require_plain_stream($format, $since, $with_snapshots);
    my ($catalog, $activation, $name) = $class->_open($storeid, $scfg, $volname);
    my $disk = $catalog->disk($name);
    $snapname = _snapname($snapname);
    my $bytes = ($snapname ? $catalog->snapshot($disk, $snapname) : $disk)->{bytes};
    my $was_active = $activation->is_active($snapname);
    my $path = $class->map_volume($storeid, $scfg, $volname, $snapname);
    my $is_sent = eval { PVE::Storage::Custom::Sandrift::Stream::send_disk($path, $bytes, $stream); 1 };
    chomp(my $error = $@);
    eval { $activation->deactivate($snapname) if !$was_active; 1 } or warn "while cleaning up: $@\n";
    die "$error\n" if !$is_sent;
    return;
}

sub volume_import ($class, $scfg, $storeid, $stream, $volname, $format, $snapname, $since, $with_snapshots,
    $may_rename, @)
{
    _require_plain_stream($format, $since, $with_snapshots);
    my (undef, $wanted, $vmid, undef, undef, $is_base) = $class->parse_volname($volname);
    my $bytes = PVE::Storage::Custom::Sandrift::Stream::read_size($stream);
    my $catalog = $class->_catalog($storeid, $scfg);
    my $allocate = sub {
        $catalog->require_free($wanted) if !$may_rename;
        my $name = $catalog->find($wanted) ? undef : $wanted =~ s/\Abase-/vm-/xr;
        return $class->alloc_image($storeid, $scfg, $vmid, 'raw', $name, $bytes / 1024);
    };
    my $name = $class->cluster_lock_storage($storeid, 1, undef, $allocate);

    # This copy sees its own errors, and cleans up after them.
    delete $new_disks{"$storeid:$name"};
    my $is_received = eval {
        my $path = $class->map_volume($storeid, $scfg, $name);
        PVE::Storage::Custom::Sandrift::Stream::receive_disk($path, $bytes, $stream);
        $class->deactivate_volume($storeid, $scfg, $name);
        $name = $class->create_base($storeid, $scfg, $name) if $is_base;
        1;
    };
    return "$storeid:$name" if $is_received;
    chomp(my $error = $@);
    eval { $class->free_image($storeid, $scfg, $name); 1 } or warn "while cleaning up: $@\n";
    die "$error\n";
}

# The parts

sub host ($class) {
    return PVE::Storage::Custom::Sandrift::Host->new;
}

sub _api ($class, $storeid, $scfg, $token = undef) {
    $token //= $class->host->text(_token_file($storeid));
    $token =~ /\A[[:graph:]]+\z/xa
        or die "storage '$storeid' has no usable token; set it with 'pvesm set $storeid --$TOKEN_FILE FILE'\n";
    return PVE::Storage::Custom::Sandrift::Api->new(
        token => $token,
        map { $_ => $scfg->{"sandrift-$_"} } qw(addresses ca cluster),
    );
}

sub _catalog ($class, $storeid, $scfg, $api = $class->_api($storeid, $scfg)) {
    my $tested = length $scfg->{$TEST_OF} ? _storeid($scfg->{$TEST_OF}) : undef;
    return PVE::Storage::Custom::Sandrift::Catalog->new($api, $class->host, _storeid($storeid), $tested);
}

# Returns the catalog, the disk's activation, and the disk's name without its template's.
sub _open ($class, $storeid, $scfg, $volname) {
    my $name = ($class->parse_volname($volname))[1];
    my $api = $class->_api($storeid, $scfg);
    my $catalog = $class->_catalog($storeid, $scfg, $api);
    my $activation = PVE::Storage::Custom::Sandrift::Activation->new(
        api => $api,
        catalog => $catalog,
        host => $class->host,
        storeid => _storeid($storeid),
        name => $name,
    );
    return ($catalog, $activation, $name);
}

# Returns the token from either option. All users of a node can read a command's arguments, but not a file.
sub _given_token ($class, $sensitive) {
    my $file = $sensitive->{$TOKEN_FILE} // return $sensitive->{$TOKEN};
    die "give either $TOKEN_FILE or $TOKEN\n" if defined $sensitive->{$TOKEN};

    # Others could have any of the node's files sent to a server of their choice.
    die "only root\@pam may use $TOKEN_FILE\n" if !$class->host->is_root;
    return $class->host->certain_text($file) =~ /\A\s*([[:graph:]]+)\s*\z/xa
        ? $1
        : die "$file is missing, or holds no token\n";
}

sub _replicas ($api, $scfg) {
    return $scfg->{'sandrift-replicas'}
        // $api->request(GET => '/v1/volume-defaults', timeout => $LIST_SECONDS)->{replicas};
}

# Proxmox switches a container to its copy before the plugin can check it, so that copy must not fail.
sub _require_space ($class, $storeid, $scfg, $bytes) {
    my $api = $class->_api($storeid, $scfg);
    my $space = $api->request(GET => '/v1/quota?classes=true', timeout => $LIST_SECONDS);
    my $disk_class = $scfg->{'sandrift-disk-class'};
    my $free = min($space->{freeBytes}, $disk_class ? $space->{freeBytesByClass}{$disk_class} // () : ());
    my ($needed_mib, $free_mib) = map { int($_ / 2**20) } $bytes, $free / _replicas($api, $scfg);
    die "the disk has $needed_mib MiB, and the Sandrift cluster has only $free_mib MiB free;"
        . " free or add space, or back the container up and restore it to this storage\n"
        if $needed_mib > $free_mib;
    return;
}

# If this process has created the disk, checks once that its writes have arrived, and returns why not.
# A guest that has switched to the copy sees its own errors, and must get its new configuration.
sub _failure_of_new_disk ($storeid, $name, $activation) {
    my $new = delete $new_disks{"$storeid:$name"};
    return if !$new || $new->{pid} != $$ || !$activation->is_active_without_guest;
    return if eval { $activation->require_written($new->{log}); 1 };
    return $@ =~ s/\n\z//xr;
}

# Proxmox has written the copy into the container's configuration, and with --delete no longer names the source.
sub _way_back ($class, $new, $copy) {
    my $file = _container_file($new->{vmid});
    my ($key) = $class->host->text($file) =~ /^(\w+):\ \Q$copy\E(?:,|$)/mx;
    my ($line) = $key ? ($new->{config} || q{}) =~ /^($key:.*)$/mx : ();
    return "Don't use $copy; remove it with 'pvesm free $copy'" if !$line;
    return "To return to the source, change the line '$key' of $file back to '$line',"
        . " and run 'pct unlock $new->{vmid}' and 'pvesm free $copy'";
}

sub _container_file ($vmid) {
    return "/etc/pve/lxc/$vmid.conf";
}

# Returns the cluster's id, if the settings and the token work.
sub _check ($class, $storeid, $scfg, $token) {
    my $quota = $class->_api($storeid, $scfg, $token)->quota;
    die "the token isn't bound to a prefix; make one with"
        . " 'sandrift user create pve --role admin --prefix pve-'\n"
        if !$quota->{prefix};
    return PVE::Storage::Custom::Sandrift::Api::checked('cluster id', $quota->{clusterId}, qr/[\w-]+/x);
}

sub _new_name ($class, $name, $vmid = undef) {
    my $owner = $vmid // 'ID';
    my (undef, $clean, $named_vmid) = $class->parse_volname($name);
    die "a new disk's name must begin with vm-$owner-, and '$name' doesn't\n"
        if $name !~ /\Avm-/x || $named_vmid != ($vmid // $named_vmid);
    return $clean;
}

# A restore brings no snapshot back, and mends none. A template is read-only, so a new one does as well.
sub _base ($catalog, $disk) {
    my $base = $catalog->find_snapshot($disk, $BASE_SNAPSHOT);
    return $base if $base && (!$base->{is_damaged} || $disk->{is_damaged});
    _renew_base($catalog, $disk);
    return $catalog->snapshot($disk, $BASE_SNAPSHOT);
}

sub _renew_base ($catalog, $disk) {
    $catalog->require_complete($disk);
    my $earlier = $catalog->find_snapshot($disk, $BASE_SNAPSHOT);
    $catalog->remove_snapshot($earlier) if $earlier;
    return $catalog->take_snapshot($disk, $BASE_SNAPSHOT);
}

sub _require_plain_stream ($format, $since, $with_snapshots) {
    die "Sandrift moves whole disks as $FORMAT, without their snapshots\n"
        if $format ne $FORMAT || defined $since || $with_snapshots;
    return;
}

sub _volname ($base, $name) {
    return $base ? "$base/$name" : $name;
}

sub _token_file ($storeid) {
    return '/etc/pve/priv/storage/' . _storeid($storeid) . ".$TOKEN";
}

sub _storeid ($storeid) {
    return PVE::Storage::Custom::Sandrift::Api::checked('storage id', $storeid, qr/\w[\w.-]*/xa);
}

sub _snapname ($name) {
    return
        length $name
        ? PVE::Storage::Custom::Sandrift::Api::checked('snapshot name', $name, qr/\w[\w.-]*/xa)
        : undef;
}

1;
