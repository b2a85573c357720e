package PVE::Storage::Custom::Sandrift::Stream;

# Proxmox's format raw+size: the size as 64 bits, little-endian, and then all bytes of the disk.

use v5.36;

use Errno qw(EINTR);
use Fcntl qw(O_RDONLY O_WRONLY SEEK_CUR);
use IO::Handle;
use List::Util qw(min);

my $CHUNK_BYTES = 1 << 16;

sub send_disk ($path, $bytes, $stream) {
    sysopen my $disk, $path, O_RDONLY or die "can't open $path: $!\n";
    _write($stream, pack 'Q<', $bytes);
    _each_chunk($disk, $bytes, sub ($chunk) { _write($stream, $chunk) });
    close $disk;
    return;
}

sub read_size ($stream) {
    return unpack 'Q<', _read($stream, 8);
}

# The disk must be new: zeros are skipped, so that it stays thin.
sub receive_disk ($path, $bytes, $stream) {
    sysopen my $disk, $path, O_WRONLY or die "can't open $path: $!\n";
    my $store = sub ($chunk) {
        return _write($disk, $chunk) if $chunk =~ /[^\0]/x;
        sysseek $disk, length $chunk, SEEK_CUR or die "can't seek in $path: $!\n";
    };
    _each_chunk($stream, $bytes, $store);
    $disk->sync and close $disk or die "can't write $path: $!\n";
    return;
}

sub _each_chunk ($source, $bytes, $use) {
    while ($bytes > 0) {
        $use->(_read($source, min($bytes, $CHUNK_BYTES)));
        $bytes -= $CHUNK_BYTES;
    }
    return;
}

sub _read ($source, $bytes) {
    my $data = q{};
    while (length $data < $bytes) {
        my $count = sysread $source, $data, $bytes - length $data, length $data;
        next if !defined $count && $! == EINTR;
        die "can't read the disk's data: $!\n" if !defined $count;
        die "the disk's data end too early\n" if !$count;
    }
    return $data;
}

sub _write ($sink, $data) {
    while (length $data) {
        my $count = syswrite $sink, $data;
        next if !defined $count && $! == EINTR;
        die "can't write the disk's data: $!\n" if !defined $count;
        substr $data, 0, $count, q{};
    }
    return;
}

1;
