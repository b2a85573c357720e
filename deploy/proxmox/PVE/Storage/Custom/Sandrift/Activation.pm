package PVE::Storage::Custom::Sandrift::Activation;

# Gives this node the use of one disk and its snapshots, and takes it back.
#
# A node has one attachment for a disk and its snapshots. Attachments are never exclusive, because a
# live migration needs two. Instead, the node that has the guest fences the others before it logs in.

use v5.36;

use Digest::SHA qw(sha256_hex);
use JSON;
use List::Util qw(all any first uniq);

use PVE::Storage::Custom::Sandrift::Api;
use PVE::Storage::Custom::Sandrift::Guests;
use PVE::Storage::Custom::Sandrift::Initiator;

my $STATE = '/run/sandrift-proxmox';

# An initiator that is alive sends a ping every 5 s.
my $SILENT_MILLIS = 30_000;

# Takes api, catalog, host, storeid, and the disk's name.
sub new ($class, %parts) {
    return bless {
        %parts,
        node => lc $parts{host}->name,
        key => 'sandrift-pve-' . substr(sha256_hex("$parts{storeid}:$parts{name}"), 0, 20),
        initiator => PVE::Storage::Custom::Sandrift::Initiator->new($parts{host}),
    }, $class;
}

sub link_of ($storeid, $name, $snapname) {
    return "/dev/sandrift/$storeid/$name" . ($snapname ? "\@$snapname" : q{});
}

sub is_active ($self, $snapname = undef) {
    return scalar $self->{initiator}->sessions($self->_iface($snapname));
}

sub activate ($self, $snapname = undef) {
    return $self->_locked(sub {
        my $disk = $self->{catalog}->disk($self->{name});
        $self->{catalog}->require_complete($disk) if !$snapname;
        my $snapshot = $snapname && $self->{catalog}->snapshot($disk, $snapname);
        my @attachments = $self->_attachments($disk)->{attachments}->@*;
        $self->_drop_outdated($disk, first { $_->{host} eq $self->{node} } @attachments);
        $self->_fence_former_nodes($disk, $self->_others(@attachments)) if !$snapshot;
        my $was_active = $self->is_active($snapname);
        return if eval { $self->_log_in($disk, $snapshot); 1 };
        chomp(my $error = $@);
        eval { $self->_deactivate($snapname) if !$was_active; 1 } or warn "while cleaning up: $@\n";
        die "$error\n";
    });
}

sub deactivate ($self, $snapname = undef) {
    return $self->_locked(sub {

        # Proxmox leaves a snapshot active after a full clone.
        my @idle = grep { !$self->{initiator}->is_open($self->_iface($_)) }
            $snapname ? () : $self->_linked_snapshots;
        $self->_deactivate($snapname, @idle);
    });
}

# Returns the disk's attachments, or dies if another node may be using it.
sub require_unused_elsewhere ($self, $disk) {
    my $list = $self->_attachments($disk);
    my $unsure = ($list->{missing} // [])->@*;
    if (my $user = first { $unsure || $self->_may_be_in_use($_) } $self->_others($list->{attachments}->@*)) {
        die "disk '$self->{name}' is active on node '$user->{host}'; stop its guest there."
            . " If none uses it, run 'sandrift attachment delete $disk->{id} $user->{host}'\n";
    }
    return $list->{attachments}->@*;
}

# Does some work, such as a rollback, after making sure that no node can use the disk.
sub while_detached ($self, $disk, $work) {
    return $self->_locked(sub {
        my @attachments = $self->require_unused_elsewhere($disk);
        $self->_close_all;
        $self->_detach($disk, $_) for @attachments;
        $work->();
    });
}

# Ends this node's sessions of a disk that no longer exists.
sub forget ($self) {
    return $self->_locked(sub { $self->_close_all });
}

sub is_active_without_guest ($self) {
    return $self->is_active && !$self->{initiator}->has_guest($self->_iface(undef));
}

# Dies unless all writes since the kernel's log was opened have arrived.
sub require_written ($self, $log) {
    return $self->_locked(sub {
        $self->_flush;
        my $failure = $log->failed_write($self->{initiator}->device($self->_iface(undef))) or return;
        die "writes to disk '$self->{name}' have failed, perhaps because the cluster is full: $failure\n";
    });
}

sub await_size ($self, $bytes) {
    return $self->_locked(sub {
        $self->{initiator}->await_size($self->_iface(undef), $bytes) if $self->is_active;
    });
}

# A running guest has no session for a moment when its server changes.
sub _may_be_in_use ($self, $attachment) {
    return defined $attachment->{silentMillis}
        ? $attachment->{silentMillis} < $SILENT_MILLIS
        : $self->{host}->is_online($attachment->{host});
}

# A fenced guest's I/O would wait for a day, and its process can't end before that. The same goes for a
# disk that was deleted by force, but not for one that has only lost its label.
sub _cut_off_if_fenced ($self) {
    my @sessions = $self->{initiator}->sessions($self->{key});
    return if !@sessions || any { $_->{is_up} } @sessions;
    my $disk = $self->{catalog}->find($self->{name});
    return if $disk && $self->_are_admitted($self->_own_attachment($disk), @sessions);
    return if !$disk && $self->{catalog}->has_target($sessions[0]{target});
    $self->{host}->remove($self->_link($_)) for undef, $self->_linked_snapshots;
    $self->{initiator}->cut_off($_) for $self->_ifaces;
    return;
}

sub _are_admitted ($self, $own, @sessions) {
    return $own && $own->{state} eq 'attached' && all { $_->{initiator} eq $own->{initiator} } @sessions;
}

# A node that has restarted or was fenced gets a new initiator name, so that no old write can land.
sub _drop_outdated ($self, $disk, $own) {
    my @sessions = $self->{initiator}->sessions($self->{key});
    return if @sessions && $self->_are_admitted($own, @sessions);
    $self->_close_all('was shut out of this node, and is still open here');
    $self->_detach($disk, $own) if $own;
    return;
}

# The attachments were read before the configurations, so a migration that begins now isn't hit.
sub _fence_former_nodes ($self, $disk, @others) {
    return if !@others || $self->_is_template;
    die "disk '$self->{name}' is attached to node '$others[0]{host}', and this node has no quorum\n"
        if !$self->{host}->has_quorum;
    if (!PVE::Storage::Custom::Sandrift::Guests::is_sole_user($self->@{qw(host storeid name)})) {
        warn "disk '$self->{name}' stays attached to node '$_->{host}' too\n" for @others;
        return;
    }
    for my $other (@others) {
        warn "shutting node '$other->{host}' out of disk '$self->{name}'\n";
        $self->_detach($disk, $other);
    }
    return;
}

sub _log_in ($self, $disk, $snapshot) {
    my $secret = $self->_secret;
    my $attachment = $self->{api}->request(
        PUT => "$disk->{path}/attachments/$self->{node}",
        body => {
            exclusive => JSON::false,
            readOnly => $self->_is_template ? JSON::true : JSON::false,
            secret => $secret,
        },
    );

    # The paths of a multipath disk need their own servers. A single path follows the group portal.
    my $kind = $attachment->{multipath} || !$attachment->{groupPortals}->@* ? 'portals' : 'groupPortals';
    my $source = $snapshot ? $self->{api}->request(PUT => "$snapshot->{path}/target") : $attachment;
    my %login = (
        initiator => _word('initiator name', $attachment->{initiator}),
        user => _word('CHAP user', $attachment->{chapUser}),
        secret => $secret,
        target => _word('target', $source->{target}),
        wwid => $source->{wwid},
        portals => [map { _word('portal', $_) } $attachment->{$kind}->@*],
        multipath => $attachment->{multipath},
        bytes => ($snapshot || $disk)->{bytes},
    );
    my $snapname = $snapshot && _word('snapshot name', $snapshot->{name});
    my $device = $self->{initiator}->log_in($self->_iface($snapname), \%login);
    $self->{host}->set_link($self->_link($snapname), $device);
    return;
}

# All sessions of an attachment log in with one secret. Like them, it ends with a restart.
sub _secret ($self) {
    my $file = $self->_secret_file;
    my $host = $self->{host};
    $host->save($file, $host->random_hex(16)) if !$host->text($file);
    return _word('secret', $host->text($file));
}

# Takes names of snapshots, and undef for the disk itself.
sub _deactivate ($self, @snapnames) {
    for my $snapname (@snapnames) {
        $self->_require_closed($self->_iface($snapname));
        $self->_flush if !$snapname;
        $self->{host}->remove($self->_link($snapname));
        $self->{initiator}->log_out($self->_iface($snapname));
    }
    my $is_unused = !$self->{initiator}->sessions($self->{key});
    $self->{host}->remove($self->_secret_file) if $is_unused;
    my $disk = $self->{catalog}->find($self->{name}) or return;
    my $own = $is_unused && $self->_own_attachment($disk);
    $self->_detach($disk, $own) if $own;
    for my $snapshot (map { $self->{catalog}->find_snapshot($disk, $_) // () } grep { $_ } @snapnames) {
        $self->{api}->request(
            DELETE => "$snapshot->{path}/target",
            tolerate => [qw(snapshot-in-use server-silent not-found)],
        );
    }
    return;
}

sub _close_all ($self, @why) {
    my @ifaces = $self->_ifaces;
    $self->_require_closed($_, @why) for @ifaces;
    $self->_flush;
    $self->{host}->remove($self->_link($_)) for undef, $self->_linked_snapshots;
    $self->{initiator}->log_out($_) for @ifaces;
    $self->{host}->remove($self->_secret_file);
    return;
}

# Snapshots and templates are read-only.
sub _flush ($self) {
    $self->{initiator}->flush($self->_iface(undef)) if !$self->_is_template;
    return;
}

sub _require_closed ($self, $iface, $why = 'is open on this node') {
    die "disk '$self->{name}' $why; stop the guest or the task that uses it\n"
        if $self->{initiator}->is_open($iface);
    return;
}

sub _ifaces ($self) {
    return uniq map { $_->{iface} } $self->{initiator}->sessions($self->{key});
}

# Returns when no write of that attachment can land any more. The request names it, because a server
# that hangs may act much later, when the node is attached anew.
sub _detach ($self, $disk, $attachment) {
    my ($node, $initiator) = map { _word($_, $attachment->{$_}) } qw(host initiator);
    $self->{api}->request(DELETE => "$disk->{path}/attachments/$node?initiator=$initiator");
    return;
}

sub _own_attachment ($self, $disk) {
    return scalar first { $_->{host} eq $self->{node} } $self->_attachments($disk)->{attachments}->@*;
}

sub _attachments ($self, $disk) {
    return $self->{api}->request(GET => "$disk->{path}/attachments");
}

sub _others ($self, @attachments) {
    return grep { $_->{host} ne $self->{node} } @attachments;
}

sub _linked_snapshots ($self) {
    return
        map { s/\A.*@//xr }
        $self->{host}->names("/dev/sandrift/$self->{storeid}", qr/\Q$self->{name}\E@[\w.-]+/x);
}

sub _is_template ($self) {
    return $self->{name} =~ /\Abase-/x;
}

sub _secret_file ($self) {
    return "$STATE/$self->{key}.secret";
}

sub _link ($self, $snapname) {
    return link_of($self->{storeid}, $self->{name}, $snapname);
}

# All have the same length, so none is the beginning of another.
sub _iface ($self, $snapname) {
    return "$self->{key}-" . substr sha256_hex($snapname || q{}), 0, 12;
}

# Every change begins by ending a fenced disk's sessions, which could never be flushed.
sub _locked ($self, $work) {
    $self->{host}->locked("$STATE/$self->{key}.lock", sub { $self->_cut_off_if_fenced; $work->() });
    return;
}

# These words become arguments of commands, so none may look like an option.
sub _word ($what, $value) {
    return PVE::Storage::Custom::Sandrift::Api::checked($what, $value, qr/[\w\[][\w.:\[\]-]*/xa);
}

1;
