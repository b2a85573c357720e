package PVE::Storage::Custom::Sandrift::KernelLog;

# The kernel's messages from one moment on, which tell of writes that have failed.
#
# A flush doesn't always tell. Linux reports a failed write of a file only through that file, and
# forgets it at the unmount. It reports one of a device only to the first program that asks.

use v5.36;

use Errno qw(EPIPE);
use Fcntl qw(O_NONBLOCK O_RDONLY SEEK_END);

my $RECORD_BYTES = 8192;

sub new ($class, $host) {
    my $log;
    my $is_open = sysopen($log, $host->path('/dev/kmsg'), O_RDONLY | O_NONBLOCK) && sysseek $log, 0, SEEK_END;
    warn "can't read /dev/kmsg, so only a flush can show that a copy has failed: $!\n" if !$is_open;
    return bless { log => $is_open && $log }, $class;
}

# Returns the first new message about a failed write to a device, such as sdb; nothing if there is none.
sub failed_write ($self, $device) {
    my $of_block_layer = qr/error,\ dev\ \Q$device\E,\ .*[(]WRITE/x;
    my $of_file = qr{I/O\ error\ on\ device\ \Q$device\E,}x;
    my $of_cache = qr{I/O\ error\ on\ dev\ \Q$device\E,.*write}x;
    while ($self->{log}) {
        my $count = sysread($self->{log}, my $message, $RECORD_BYTES);

        # The kernel has overwritten the oldest messages.
        next if !defined $count && $! == EPIPE;
        last if !$count;
        return $1 if $message =~ /;(.*(?:$of_block_layer|$of_file|$of_cache).*)/x;
    }
    return;
}

1;
