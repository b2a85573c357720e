package PVE::Storage::Custom::Sandrift::Catalog;

# The disks and snapshots of one storage, by Proxmox's names. These names are labels: Sandrift's own
# names are random, and never change.
#
# A test storage has the clones that 'sandrift mirror test --with-labels' makes of another storage's
# disks. All keys of their labels have a prefix, so neither storage ever sees a disk of the other.

use v5.36;

use JSON;
use List::Util qw(max);
use Time::Local qw(timegm);

use PVE::Storage::Custom::Sandrift::Api;

my $STORAGE = 'proxmox/storage';
my $NAME = 'proxmox/name';
my $BASE = 'proxmox/base';
my $GUEST = 'proxmox/guest';
my $TEST_PREFIX = 'mirror-test/';
my $BLOCK = 512;
my $MIB = 1 << 20;

# For a test storage, $tested is the other storage's id.
sub new ($class, $api, $host, $storeid, $tested = undef) {
    return bless { api => $api, host => $host, storeid => $storeid, tested => $tested }, $class;
}

# Returns all disks. Each has name, base, bytes, used and created, and its id and path in the API.
sub disks ($self, %options) {
    return $self->_select($self->_key($NAME), %options);
}

sub find ($self, $name, %options) {
    my $label = $self->_key($NAME) . "=$name";
    my @found = $self->_select($label, %options);
    die 'the Sandrift volumes '
        . join(' and ', map { $_->{id} } @found)
        . " are all labelled $label; change that with 'sandrift volume label'\n"
        if @found > 1;
    return $found[0];
}

sub disk ($self, $name, %options) {
    return $self->find($name, %options) // die "storage '$self->{storeid}' has no disk '$name'\n";
}

sub require_complete ($self, $disk) {
    my $mark = $disk->{incomplete} or return;
    die "disk '$disk->{name}' is closed while it is restored from $mark->{source};"
        . " wait for that, or see 'sandrift volume show $disk->{id}'\n";
}

sub require_free ($self, $name) {
    die "storage '$self->{storeid}' already has a disk '$name'\n" if $self->find($name);
    return;
}

# Whether any volume of the token has this target, whatever its labels are.
sub has_target ($self, $target) {

    # The token can't see a volume outside its prefix, so that one may exist.
    return 1 if index($target, q{:} . $self->{api}->quota->{prefix}) < 0;
    return scalar grep { index("$target:", "$_->{target}:") == 0 } $self->{api}->list(volumes => {});
}

# In a full cluster, a thin disk could be made, but not written.
sub create ($self, $name, $bytes, %properties) {
    die "the Sandrift cluster is full; remove disks or snapshots, or add space (see 'sandrift cluster capacity')\n"
        if $self->{api}->quota->{full};
    return $self->_create($name, undef, %properties, sizeBytes => _rounded($bytes));
}

# The base is the template's name, if the clone's full name is to begin with it.
sub clone ($self, $name, $snapshot, $base) {
    return $self->_create($name, $base, from => $snapshot->{id});
}

# Returns the new size.
sub grow ($self, $disk, $bytes) {
    my $size = _rounded($bytes);
    _pass_on_warnings($self->{api}->request(PUT => "$disk->{path}/properties", body => { sizeBytes => $size }));
    return $size;
}

# Renames a disk or a snapshot.
sub set_name ($self, $item, $name) {
    my $is_disk = index($item->{id}, q{:}) < 0;
    my %labels = ($NAME => $name, $is_disk ? ($GUEST => _guest($name)) : ());
    my $route = $is_disk ? 'properties' : 'labels';
    $self->{api}->request(PUT => "$item->{path}/$route", body => { labels => $self->_labels(%labels) });
    return;
}

# A running backup holds the disk. The servers say so only if no host has it, so nobody is cut off.
sub remove ($self, $disk) {
    my $path = "$disk->{path}?withSnapshots=true";
    $self->{api}->request(DELETE => $path, tolerate => [qw(not-found snapshot-held)])
        or $self->{api}->request(DELETE => "$path&disconnect=true", tolerate => ['not-found']);
    return;
}

# Returns the snapshots that Proxmox took, the oldest first. Each has name, bytes, created, id and path.
sub snapshots ($self, $disk) {
    my $query = { volume => $disk->{id}, label => $self->_key($NAME), sizes => 'false' };
    return map { $self->_item('snapshots', $_, $_->{taken}) } $self->{api}->list(snapshots => $query);
}

sub find_snapshot ($self, $disk, $name) {
    my @found = grep { $_->{name} eq $name } $self->snapshots($disk);
    my $label = $self->_key($NAME) . "=$name";
    die "several snapshots of $disk->{id} are labelled $label;"
        . " change that with 'sandrift snapshot label'\n"
        if @found > 1;
    return $found[0];
}

sub snapshot ($self, $disk, $name) {
    return $self->find_snapshot($disk, $name) // die "disk '$disk->{name}' has no snapshot '$name'\n";
}

sub require_free_snapshot ($self, $disk, $name) {
    die "disk '$disk->{name}' already has a snapshot '$name'\n" if $self->find_snapshot($disk, $name);
    return;
}

# The random name can only exist if a server took this snapshot, and its answer was lost.
sub take_snapshot ($self, $disk, $name) {
    $self->require_free_snapshot($disk, $name);
    my $id = "$disk->{id}:pve-" . $self->{host}->random_hex(6);
    $self->{api}->request(
        POST => '/v1/snapshots',
        body => { names => [$id], labels => $self->_labels($NAME => $name) },
        tolerate => ['snapshot-exists'],
    );
    return;
}

# A server may list a session for a moment after its logout.
sub remove_snapshot ($self, $snapshot) {
    $self->{api}->request(
        DELETE => $snapshot->{path},
        tolerate => ['not-found'],
        await => ['snapshot-in-use'],
    );
    return;
}

# If a second server did it, the guest could start before a slow first server does it again.
sub roll_back ($self, $snapshot) {
    $self->{api}->request(
        POST => "$snapshot->{path}/rollback?keep=false",
        once => 1,
        await => ['volume-in-use'],
    );
    return;
}

sub _create ($self, $name, $base, %fields) {
    $self->require_free($name);
    my $vmid = _guest($name);
    my $id = $self->{api}->quota->{prefix} . "$vmid-" . $self->{host}->random_hex(6);
    my $labels =
        $self->_labels($STORAGE => $self->_storage, $NAME => $name, $GUEST => $vmid, $base ? ($BASE => $base) : ());

    # Linux and QEMU pass a guest's flushes on.
    my $volume = $self->{api}->request(
        POST => '/v1/volumes',
        body => { %fields, cacheMode => 'write-back', name => $id, open => JSON::false, labels => $labels },
    );
    _pass_on_warnings($volume);
    return;
}

# They appear in the task's log.
sub _pass_on_warnings ($volume) {
    warn "Sandrift: $_\n" for ($volume->{warnings} // [])->@*;
    return;
}

# The guest's id in a disk's name. As a label, it lets one mirror select all disks of a guest.
sub _guest ($name) {
    my ($vmid) = $name =~ /-(\d+)-/x;
    return $vmid;
}

# The storage's id in the labels.
sub _storage ($self) {
    return $self->{tested} // $self->{storeid};
}

sub _key ($self, $key) {
    return defined $self->{tested} ? "$TEST_PREFIX$key" : $key;
}

sub _labels ($self, %labels) {
    return { map { $self->_key($_) => $labels{$_} } keys %labels };
}

sub _select ($self, $selector, %options) {
    my $query = { label => $self->_key($STORAGE) . q{=} . $self->_storage . ",$selector" };
    return map { $self->_item('volumes', $_, $_->{created}) } $self->{api}->list(volumes => $query, %options);
}

sub _item ($self, $kind, $json, $time) {
    my $id = PVE::Storage::Custom::Sandrift::Api::checked('name', $json->{name}, qr/[a-z\d.:-]+/x);
    my ($year, $month, $day, $hour, $minute, $sec) = $time =~ /(\d+)/gx;
    return {
        id => $id,
        path => "/v1/$kind/$id",
        name => $json->{labels}{ $self->_key($NAME) },
        base => $json->{labels}{ $self->_key($BASE) },
        bytes => 0 + PVE::Storage::Custom::Sandrift::Api::checked('size', $json->{sizeBytes}, qr/\d+/x),
        is_protected => !!$json->{protected},
        is_damaged => !!$json->{damaged},
        incomplete => $json->{import},
        used => $json->{dataBytes} // 0,
        created => timegm($sec, $minute, $hour, $day, $month - 1, $year),
    };
}

# QEMU moves a running guest's disk only to one of the same size.
# Sandrift's smallest volume has 1 MiB, and an EFI disk has less.
sub _rounded ($bytes) {
    return max($MIB, $BLOCK * int(($bytes + $BLOCK - 1) / $BLOCK));
}

1;
