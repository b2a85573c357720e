package PVE::Storage::Custom::Sandrift::Host;

# This node's files, programs and processes. Tests put a stand-in in its place.

use v5.36;

use Errno qw(EBUSY ENOENT);
use Fcntl qw(:flock O_CREAT O_EXCL O_NONBLOCK O_RDONLY O_TRUNC O_WRONLY);
use File::Basename qw(dirname);
use File::Path qw(make_path);
use IPC::Open3 qw(open3);
use POSIX qw(_exit);
use Time::HiRes qw(sleep time);

use PVE::Cluster;
use PVE::INotify;

my $COMMAND_SECONDS = 45;
my $LOCK_SECONDS = 120;

sub new ($class, $root = q{}) {
    return bless { root => $root }, $class;
}

sub name ($self) {
    return PVE::INotify::nodename();
}

sub has_quorum ($self) {
    return PVE::Cluster::check_cfs_quorum(1);
}

# Whether Proxmox counts another node as running. Without quorum, that can't be ruled out.
sub is_online ($self, $node) {
    my $members = PVE::Cluster::get_members() // {};
    return !$self->has_quorum || grep { lc eq $node && $members->{$_}{online} } keys %$members;
}

# Whether this process is a task of Proxmox, and no daemon.
sub is_task ($self) {
    return PVE::RESTEnvironment->can('is_worker') && PVE::RESTEnvironment->is_worker;
}

# Whether this process moves a container's disk. Proxmox names a task's process after the task.
sub is_moving_container ($self) {
    return $0 =~ /\Atask\ UPID:.*:move_volume:/x;
}

# Whether Proxmox's user is root, and not one who may only manage storage.
sub is_root ($self) {
    return !PVE::RESTEnvironment->can('get') || PVE::RESTEnvironment->get->get_user eq 'root@pam';
}

# Ends this process in a way that no eval catches. Proxmox shows the last line as the task's result.
sub end_task ($self, $why) {
    syswrite STDERR, "TASK ERROR: $why\n";
    return _exit(1);
}

sub path ($self, $path) {
    return $self->{root} . $path;
}

# Returns a file's text without the last line end; empty if it can't be read.
sub text ($self, $path) {
    open my $file, '<', $self->path($path) or return q{};
    my $text = do { local $/ = undef; <$file> }
        // q{};
    close $file;
    return $text =~ s/\s+\z//xr;
}

# The same, but only a missing file counts as empty.
sub certain_text ($self, $path) {
    open my $file, '<', $self->path($path) or return $! == ENOENT ? q{} : die "can't open $path: $!\n";
    my $text = do { local $/ = undef; <$file> }
        // die "can't read $path: $!\n";
    close $file;
    return $text;
}

# Returns those names in a directory that have a form, untainted.
sub names ($self, $directory, $form) {
    opendir my $handle, $self->path($directory) or return;
    my @names = sort map { /\A($form)\z/xa ? $1 : () } readdir $handle;
    return @names;
}

# Replaces a file, which only its owner may read.
sub save ($self, $path, $text) {
    my $target = $self->_prepared($path);
    sysopen my $file, "$target.new", O_WRONLY | O_CREAT | O_TRUNC, oct 600
        or die "can't create $target.new: $!\n";
    print {$file} "$text\n" and close $file or die "can't write $target.new: $!\n";
    rename "$target.new", $target or die "can't replace $target: $!\n";
    return;
}

sub remove ($self, $path) {
    unlink $self->path($path) or $! == ENOENT or die "can't remove $path: $!\n";
    return;
}

# Makes or replaces a symbolic link, which is never missing in between.
sub set_link ($self, $path, $destination) {
    my $link = $self->_prepared($path);
    unlink "$link~";
    symlink $self->path($destination), "$link~" and rename "$link~", $link
        or die "can't make the link $path: $!\n";
    return;
}

sub random_hex ($self, $bytes) {
    open my $source, '<:raw', '/dev/urandom' or die "can't open /dev/urandom: $!\n";
    sysread($source, my $random, $bytes) == $bytes or die "can't read /dev/urandom: $!\n";
    close $source;
    return unpack('H*', $random) =~ /(\w+)/x ? $1 : die "no random bytes were read\n";
}

# Returns a program's exit code and output. Proxmox's run_command would put secrets into errors.
sub run ($self, @command) {
    local $ENV{PATH} = '/usr/sbin:/usr/bin:/sbin:/bin';
    delete local @ENV{qw(IFS CDPATH ENV BASH_ENV)};
    my $pid = open3(my $input, my $output, undef, 'timeout', '-k', 5, $COMMAND_SECONDS, @command);
    close $input;
    my $text = do { local $/ = undef; <$output> }
        // q{};
    waitpid $pid, 0;
    return ($? >> 8 || $?, $text =~ s/\s+/ /gxr);
}

# Returns the condition's first true value, or nothing at the deadline.
sub await ($self, $seconds, $condition) {
    my $deadline = time + $seconds;
    my $result = $condition->();
    while (!$result && time < $deadline) {
        sleep 0.1;
        $result = $condition->();
    }
    return $result;
}

# Does some work while no other process of this node holds the same lock.
sub locked ($self, $path, $work) {
    sysopen my $lock, $self->_prepared($path), O_WRONLY | O_CREAT, oct 600
        or die "can't open $path: $!\n";
    $self->await($LOCK_SECONDS, sub { flock $lock, LOCK_EX | LOCK_NB })
        or die "another task has been using this disk for $LOCK_SECONDS s; try again later\n";
    return $work->();
}

# Whether a device, such as sdb, is mounted, held by another device, or open in a process.
sub is_open ($self, $device) {
    my $path = $self->path("/dev/$device");
    if (sysopen my $probe, $path, O_RDONLY | O_EXCL | O_NONBLOCK) {
        close $probe;
    } elsif ($! == EBUSY) {
        return 1;
    }

    # multipathd keeps every disk open.
    return scalar grep { $_ ne 'multipathd' } $self->programs_using($device);
}

# The names of the processes that have a device open, or one of its partitions.
sub programs_using ($self, $device) {
    my $path = $self->path("/dev/$device");
    my $partition = $device =~ /\d\z/x ? q{} : '\d*';
    my @programs;
    for my $pid ($self->names('/proc', qr/\d+/x)) {
        my @files =
            map { readlink($self->path("/proc/$pid/fd/$_")) // () } $self->names("/proc/$pid/fd", qr/\d+/x);
        push @programs, $self->text("/proc/$pid/comm") if grep { /\A\Q$path\E$partition\z/x } @files;
    }
    return @programs;
}

sub _prepared ($self, $path) {
    my $full = $self->path($path);
    make_path(dirname($full));
    return $full;
}

1;
