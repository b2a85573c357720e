package PVE::Storage::Custom::Sandrift::Initiator;

# Disks by the kernel's initiator, through iscsiadm and multipathd. Each disk has an iface of its own,
# which carries its attachment's initiator name. Nothing is discovered, and nothing logs in at boot.
# The state is always read from sysfs, because device names are reused.

use v5.36;

use List::Util qw(all any first none pairmap uniq);

use PVE::Storage::Custom::Sandrift::Records;

my $OWN_TARGET = qr/\Aiqn[.]2026-11[.]io[.]sandrift:/x;
my $SESSIONS = '/sys/class/iscsi_session';
my $MOST_PATHS = 4;
my $NO_SUCH_RECORD = 21;
my $NO_SUCH_PROGRAM = 127;
my $APPEAR_SECONDS = 20;

# udev probes a disk after its last writer has closed it. That takes long if the node or the cluster is busy.
my $UDEV_SECONDS = 40;

# A process that was told to close a disk may need a moment for that.
my $CLOSE_SECONDS = 3;

# Without multipath, I/O waits for the cluster instead of failing.
my $RECONNECT_SECONDS = 86_400;

# With multipath, a write on a lost path must be dead before another path repeats it.
my $SWITCH_SECONDS = 15;

# multipathd can't take a path out of a map before that path's commands have failed.
my $RELEASE_SECONDS = 2 * $SWITCH_SECONDS;

sub new ($class, $host) {
    return bless { host => $host, records => PVE::Storage::Custom::Sandrift::Records->new($host) }, $class;
}

# Returns the sessions of all ifaces whose names begin so. It leaves out those of other disks, which
# a discovery may have bound to an iface that an earlier version has made.
sub sessions ($self, $prefix) {
    my @all = $self->_all_sessions($prefix);
    my %owner = map { $_ => scalar $self->_owner_of($_) } uniq map { $_->{iface} } @all;
    return grep { _shows($_, $owner{ $_->{iface} }) } @all;
}

# Logs in, unless that is done, and returns a path that can only ever lead to this disk.
# The login has initiator, target, portals, user, secret, multipath, bytes, and wwid if it is known.
sub log_in ($self, $iface, $login) {
    my $host = $self->{host};
    die "the disk is multipath, and multipathd doesn't run on this node; install multipath-tools\n"
        if $login->{multipath} && ($host->run(qw(multipathd show daemon)))[0];
    my @earlier = $self->_all_sessions($iface);
    my @present = grep { _shows($_, $login) } @earlier;
    $self->_require_no_former_map($login) if !@present;
    $self->_add_sessions($iface, $login, @present);
    my %is_earlier = map { $_->{number} => 1 } @earlier;
    my $sessions = sub {
        grep { !$is_earlier{ $_->{number} } || _shows($_, $login) } $self->_all_sessions($iface);
    };
    my $are_scanned = sub {
        my @up = grep { $_->{is_up} } $sessions->();
        return @up && all { $_->{wwid} } @up;
    };
    $self->_await("the disk of $login->{target}", $are_scanned);
    my @paths = grep { $_->{wwid} } $sessions->();
    if (my @wrong = grep { !_shows($_, $login) } @paths) {
        $self->_end_session($_) for @wrong;
        die "$wrong[0]{target} shows the disk $wrong[0]{wwid}, which isn't the expected one;"
            . " check that $wrong[0]{portal} belongs to this cluster\n";
    }
    $host->run(qw(udevadm settle --timeout=10));
    if ($login->{multipath}) {
        $host->run(qw(multipathd add path), $_->{device}) for grep { !$_->{map} } @paths;
        $self->_await("a multipath map of $login->{target}", sub { $self->_map($iface) });
    }
    die "multipathd gives up a path after less than $SWITCH_SECONDS s, so a late write could land;"
        . " add Sandrift's device section from docs/tasks/mounting.md to this node's /etc/multipath.conf\n"
        if any { $_->{recovery_seconds} < $SWITCH_SECONDS } $self->sessions($iface);
    $self->await_size($iface, $login->{bytes});
    return $self->_await("udev's link to $login->{target}", sub { $self->_stable_path($iface) });
}

# Returns when the device has at least that size.
sub await_size ($self, $iface, $bytes) {
    my $host = $self->{host};
    my $fits = sub ($device) { 512 * ($host->text("/sys/class/block/$device/size") || 0) >= $bytes };
    $self->{records}->restore_iface($iface);
    for my $path (grep { $_->{is_up} && !$fits->($_->{device}) } $self->sessions($iface)) {
        $self->_must("rescan $path->{target}", qw(iscsiadm -m session -r), $path->{number}, '--rescan');
    }
    my $map = $self->_map($iface);
    $self->_must('resize the multipath map', qw(multipathd resize map), $self->_name_of($map))
        if $map && !$fits->($map);
    $self->_await("the size of $bytes bytes", sub { $fits->($self->device($iface)) });
    return;
}

sub is_open ($self, $iface) {
    my $host = $self->{host};
    my $device = $self->device($iface) or return 0;
    return 0 if !$host->is_open($device);
    $host->run(qw(udevadm settle), "--timeout=$UDEV_SECONDS");
    return !$host->await($CLOSE_SECONDS, sub { !$host->is_open($device) });
}

# Whether the process of a virtual machine has the disk open.
sub has_guest ($self, $iface) {
    my $device = $self->device($iface) or return 0;
    return any { /\A(?:kvm|qemu-system|swtpm)/x } $self->{host}->programs_using($device);
}

# Returns when the node's cached writes have arrived. Unlike blockdev, sync tells of those that failed.
sub flush ($self, $iface) {
    my $host = $self->{host};
    my $device = $self->device($iface) or return;
    my ($target) = map { $_->{target} } $self->sessions($iface);
    my $is_reachable = sub {
        any { $_->{is_up} } $self->sessions($iface);
    };
    $host->await($APPEAR_SECONDS, $is_reachable)
        or die "can't reach $target, and this node may have cached writes for it;"
        . " repeat this when the node reaches the cluster\n";
    my ($code, $output) = $host->run('sync', "/dev/$device");
    die "cached writes to $target have failed, and may be lost; check its guest's file systems: $output\n"
        if $code;
    return;
}

sub log_out ($self, $iface) {
    my $host = $self->{host};
    if (my $map = $self->_map($iface)) {
        my $name = $self->_name_of($map);
        $host->run(qw(multipathd disablequeueing map), $name);
        $self->_must("remove the multipath map $name", qw(multipathd del map), $name);
    }
    return $self->_end_sessions($iface);
}

# Ends the sessions of a fenced disk, even if it is open. Its waiting I/O fails.
# Whenever multipathd takes a path out of a map, it turns the map's queueing on again. So the paths
# leave the map first. The sessions end last, because a repeated call finds the map by them.
sub cut_off ($self, $iface) {
    my $host = $self->{host};
    my $is_abandoned = sub {
        $host->run(qw(multipathd del path), $_->{device}) for grep { $_->{map} } $self->sessions($iface);
        return 0 if $self->_map($iface);
        my $name = first { $_ } map { $self->_map_named($_->{wwid}) } $self->sessions($iface);
        return !$name
            || !($host->run(qw(multipathd disablequeueing map), $name))[0]
            && !($host->run(qw(dmsetup remove --deferred), $name))[0];
    };
    $host->await($RELEASE_SECONDS, $is_abandoned)
        or die "multipathd doesn't release a fenced disk; see this node's journal\n";
    return $self->_end_sessions($iface);
}

# New paths would join a map that a fenced guest holds open, and let that guest write again.
sub _require_no_former_map ($self, $login) {
    my $name = $self->_map_named($login->{wwid} // return) or return;
    $self->{host}->run(qw(multipathd del map), $name);
    die "a former guest still holds the multipath map of $login->{target}; end its process\n"
        if $self->_map_named($login->{wwid});
    return;
}

# The name of a disk's multipath map, with or without paths; empty if there is none.
sub _map_named ($self, $wwid) {
    my $host = $self->{host};
    my $uuid = 'mpath-' . $wwid =~ s/\Anaa[.]/3/xr;
    my $map = first { $host->text("/sys/class/block/$_/dm/uuid") eq $uuid }
        $host->names('/sys/class/block', qr/dm-\d+/x);
    return $map ? $self->_name_of($map) : q{};
}

# Oldest first.
sub _all_sessions ($self, $prefix) {
    my $host = $self->{host};
    my @all = sort { $a->{number} <=> $b->{number} } map { $self->_session($_) }
        grep { index($host->text("$SESSIONS/$_/ifacename"), $prefix) == 0 }
        $host->names($SESSIONS, qr/session\d+/x);
    return @all;
}

# An iface of version 0.4 names no owner, and gets one here. Its oldest session tells it, since only that
# login made the iface known to discoveries.
sub _owner_of ($self, $iface) {
    my $records = $self->{records};
    if (!$records->owner_of($iface)) {
        my $oldest = first { $_->{target} =~ $OWN_TARGET } $self->_all_sessions($iface);
        $records->write_iface($iface, $oldest) if $oldest;
    }
    return $records->owner_of($iface);
}

# Volumes of two clusters may have the same target. A session has no WWID until it is scanned.
sub _shows ($session, $owner) {
    return
           $owner
        && $session->{target} eq $owner->{target}
        && (!$session->{wwid} || !$owner->{wwid} || $session->{wwid} eq $owner->{wwid});
}

sub _end_session ($self, $path) {
    $self->{records}->restore_iface($path->{iface});
    my ($code, $output) = $self->{host}->run(qw(iscsiadm -m session -r), $path->{number}, '--logout');
    die "can't log out of $path->{target}: $output\n" if $code && $code != $NO_SUCH_RECORD;
    return;
}

sub _end_sessions ($self, $iface) {
    $self->_end_session($_) for $self->sessions($iface);
    return $self->_remove_records($iface, scalar $self->{records}->owner_of($iface));
}

# Spares a target that is still logged in, which is another cluster's then.
sub _remove_records ($self, $iface, $owner) {
    my $records = $self->{records};
    my @others = map { $_->{target} } $self->_all_sessions($iface);
    $records->restore_iface($iface);
    for my $target (grep { $owner && $_ eq $owner->{target} } $records->targets_of($iface)) {
        $self->{host}->run(qw(iscsiadm -m node -T), $target, '-I', $iface, qw(-o delete))
            if none { $_ eq $target } @others;
    }

    # Without the iface, iscsiadm can't manage the other storage that is bound to it.
    push @others, $records->targets_of($iface);
    $records->delete_iface($iface) if !@others;
    return;
}

sub _add_sessions ($self, $iface, $login, @sessions) {
    my %present = map { $_->{portal} => 1 } @sessions;
    if (!%present) {

        # An earlier attachment's records would keep the iface's former name.
        $self->_remove_records($iface, $self->{records}->owner_of($iface) // $login);

        # On a new node, this creates the directory of the ifaces.
        $self->{host}->run(qw(iscsiadm -m iface));
    }
    $self->{records}->write_iface($iface, $login);
    $self->{records}->restore_iface($iface);
    my $node = sub ($portal) {
        return (qw(iscsiadm -m node -T), $login->{target}, '-p', $portal, '-I', $iface);
    };

    # A discovery through an earlier version's iface may have replaced these records.
    $self->{host}->run($node->($_), qw(-o update), _settings($login)) for keys %present;
    my @secret = ($login->{target}, _placeholder($login), $login->{secret});
    $self->{records}->fill_in(@secret);
    my @failures;
    for my $portal (grep { !$present{$_} } $login->{portals}->@*) {
        last if keys %present >= ($login->{multipath} ? $MOST_PATHS : 1);
        my @node = $node->($portal);
        $self->_must('create a node record', @node, qw(-o new));
        $self->_must('set a node record', @node, qw(-o update), _settings($login));
        $self->{records}->fill_in(@secret);
        my ($code, $output) = $self->{host}->run(@node, '--login');
        push @failures, "$portal: $output" if $code;
        $present{$portal} = 1 if !$code;
    }
    die "can't log in to $login->{target}; check that this node reaches the portals: @failures\n"
        if !%present;
    warn "no login at $_\n" for @failures;
    return;
}

sub _placeholder ($login) {
    return "secret-of-$login->{user}";
}

sub _settings ($login) {
    return pairmap { ('-n', $a, '-v', $b) } (
        'node.startup' => 'manual',
        'node.session.initial_login_retry_max' => 2,
        'node.session.timeo.replacement_timeout' => $login->{multipath}
        ? $SWITCH_SECONDS
        : $RECONNECT_SECONDS,
        'node.conn[0].timeo.noop_out_interval' => 5,
        'node.session.auth.authmethod' => 'CHAP',
        'node.session.auth.username' => $login->{user},
        'node.session.auth.password' => _placeholder($login),

        # A new record inherits these from the node's iscsid.conf, which may be set for other storage.
        'node.session.scan' => 'auto',
        'node.session.nr_sessions' => 1,
        'node.session.auth.username_in' => q{},
        'node.session.auth.password_in' => q{},
    );
}

sub _session ($self, $name) {
    my $host = $self->{host};
    my $number = substr $name, length 'session';
    my $connection = "/sys/class/iscsi_connection/connection$number:0";
    my $address = $host->text("$connection/persistent_address");
    my ($device) = map { $host->names("$SESSIONS/$name/device/$_/" . s/target//xr . ':0/block', qr/\w+/x) }
        $host->names("$SESSIONS/$name/device", qr/target[\d:]+/x);
    my $block = '/sys/class/block';
    my @holders = $device ? $host->names("$block/$device/holders", qr/dm-\d+/x) : ();
    return {
        number => $number,
        iface => $host->text("$SESSIONS/$name/ifacename") =~ /([\w-]+)/xa ? $1 : q{},
        initiator => $host->text("$SESSIONS/$name/initiatorname"),
        target => $host->text("$SESSIONS/$name/targetname"),
        is_up => $host->text("$SESSIONS/$name/state") eq 'LOGGED_IN',
        recovery_seconds => $host->text("$SESSIONS/$name/recovery_tmo") || 0,
        portal => ($address =~ /:/x ? "[$address]:" : "$address:")
            . $host->text("$connection/persistent_port"),
        device => $device // q{},
        wwid => $device ? $host->text("$block/$device/device/wwid") : q{},
        map => (first { $host->text("$block/$_/dm/uuid") =~ /\Ampath-/x } @holders) // q{},
    };
}

sub _map ($self, $iface) {
    return first { $_ } map { $_->{map} } $self->sessions($iface);
}

sub _name_of ($self, $map) {
    return $self->{host}->text("/sys/class/block/$map/dm/name") =~ /\A(\w[\w.-]*)\z/xa ? $1 : $map;
}

# The name of a disk's block device. A map may also hold a single path, which can't be used directly then.
sub device ($self, $iface) {
    my @paths = $self->sessions($iface);
    return (first { $_ } (map { $_->{map} } @paths), (map { $_->{device} } @paths)) // q{};
}

sub _stable_path ($self, $iface) {
    my $host = $self->{host};
    my $device = $self->device($iface);
    return first { (readlink($host->path($_)) // q{}) eq "../../$device" }
        map { "/dev/disk/by-id/$_" } $host->names('/dev/disk/by-id', qr/(?:dm-uuid|scsi|wwn)-[\w-]+/x);
}

sub _await ($self, $what, $condition) {
    return $self->{host}->await($APPEAR_SECONDS, $condition)
        || die "$what didn't appear within $APPEAR_SECONDS s; see this node's journal\n";
}

sub _must ($self, $action, @command) {
    my ($code, $output) = $self->{host}->run(@command);
    die "can't $action: $command[0] isn't installed\n" if $code == $NO_SUCH_PROGRAM;
    die "can't $action: $command[0] ended with $code: $output\n" if $code;
    return;
}

1;
