package PVE::Storage::Custom::Sandrift::Api;

# The REST API of one cluster, through whichever of its servers answers.

use v5.36;

use HTTP::Request;
use JSON;
use LWP::UserAgent;
use Time::HiRes qw(sleep time);
use URI;

# The last address gets more time, since its server may only be busy.
my $PROBE_SECONDS = 3;
my $LAST_PROBE_SECONDS = 10;

my $ANSWER_SECONDS = 25;
my $BUSY_SECONDS = 15;

# LWP also catches what Proxmox throws to abort a task. Only these errors are the network's.
my $NETWORK_ERROR = qr/connect|timeout|closed|SSL|(?:read|write)\ failed|EOF/xi;

# The address that answered last, by list of addresses. It spares each poll a dead server's timeout.
my %last_good;

# Takes addresses (separated by commas), token, and optionally ca (a file) and cluster (its id).
sub new ($class, %settings) {
    my $agent = LWP::UserAgent->new(
        keep_alive => 1,
        max_redirect => 0,
        ssl_opts => { verify_hostname => 1, $settings{ca} ? (SSL_ca_file => $settings{ca}) : () },
    );
    my @urls = map { _url($_) } split /,/x, $settings{addresses};
    die "sandrift-addresses is empty; name the admin API of at least one server\n" if !@urls;
    return bless { %settings, agent => $agent, urls => \@urls, quotas => {} }, $class;
}

# Returns a value if all of it has the expected form. The result is untainted.
sub checked ($what, $value, $form) {
    my ($clean) = ($value // q{}) =~ /\A($form)\z/xa;
    return $clean // die "'" . ($value // q{}) . "' is no valid $what\n";
}

# Returns the cluster's id and free space, and the token's prefix and quota.
sub quota ($self) {
    return $self->request(GET => '/v1/quota');
}

# Returns all pages of a list.
sub list ($self, $field, $query, %options) {
    my (@all, $after);
    do {
        my $uri = URI->new("/v1/$field");
        $uri->query_form(%$query, defined $after ? (after => $after) : ());
        my $page = $self->request(GET => "$uri", %options);
        push @all, $page->{$field}->@*;
        $after = $page->{next};
    } while (defined $after);
    return @all;
}

# Returns the answer, or dies with the server's explanation. The options are:
#   body      what to send
#   tolerate  types of problems for which nothing is returned
#   await     types of problems that pass soon, and for which the request is repeated
#   once      the request must not go to a second server if the first doesn't answer
#   timeout   in seconds
sub request ($self, $method, $path, %options) {
    my %is_passing = map { $_ => 1 } 'snapshot-busy', ($options{await} // [])->@*;
    my $deadline = time + $BUSY_SECONDS;
    my $reply = $self->_ask_any($method, $path, \%options);
    while ($is_passing{ $reply->{problem} } && time < $deadline) {
        sleep 0.2;
        $reply = $self->_ask_any($method, $path, \%options);
    }
    return $reply->{answer} if !$reply->{problem};
    return if grep { $_ eq $reply->{problem} } ($options{tolerate} // [])->@*;
    die "Sandrift: $reply->{detail}\n";
}

sub _ask_any ($self, $method, $path, $options) {
    my $first = $last_good{ $self->{addresses} } // q{};
    my @failures;
    for my $url (sort { ($b eq $first) <=> ($a eq $first) } $self->{urls}->@*) {
        my $seconds = @failures + 1 == $self->{urls}->@* ? $LAST_PROBE_SECONDS : $PROBE_SECONDS;
        my $reply = $self->{quotas}{$url} //= $self->_probe($url, $seconds);
        if (!$reply->{problem} && $path ne '/v1/quota') {
            $reply = $self->_ask($method, $url . $path, $options);
            return $reply if $options->{once};
        }
        if ($reply->{problem} !~ /\A(?:no-answer|zookeeper-away|catalog-outdated)\z/x) {
            $last_good{ $self->{addresses} } = $url;
            return $reply;
        }
        delete $self->{quotas}{$url};
        push @failures, "$url: $reply->{detail}";
    }
    die 'no Sandrift server can be used; check the servers, sandrift-addresses and sandrift-ca: '
        . join('; ', @failures) . "\n";
}

# Another cluster would answer a fence or a deletion with "not found", which counts as done.
sub _probe ($self, $url, $seconds) {
    my $reply = $self->_ask(GET => "$url/v1/quota", { timeout => $seconds });
    return _no_answer('it is too old for this plugin') if $reply->{problem} eq 'not-found';
    return $reply if $reply->{problem};
    my $theirs = $reply->{answer}{clusterId} // return _no_answer('it names no cluster');
    $self->{cluster} //= $theirs;
    return $reply if $theirs eq $self->{cluster};
    return _no_answer("it belongs to cluster $theirs, and not to $self->{cluster}");
}

sub _ask ($self, $method, $url, $options) {
    my $request = HTTP::Request->new($method, $url, [Authorization => "Bearer $self->{token}"]);
    if ($options->{body}) {
        $request->content_type('application/json');
        $request->content(encode_json($options->{body}));
    }
    $self->{agent}->timeout($options->{timeout} || $ANSWER_SECONDS);
    my $response = $self->{agent}->request($request);
    my $aborted = $response->header('X-Died');
    if ($aborted || ($response->header('Client-Warning') // q{}) eq 'Internal response') {
        my $error = $aborted // $response->message;
        die "$error\n" if $error !~ $NETWORK_ERROR;
        return _no_answer($error);
    }
    return { problem => q{}, answer => {} } if $response->code == 204;
    my $answer = eval { decode_json($response->content) };
    return _no_answer('it answers without JSON: ' . $response->status_line) if ref $answer ne 'HASH';
    return { problem => q{}, answer => $answer } if $response->is_success;
    my ($type) = ($answer->{type} // q{}) =~ /\Aurn:sandrift:problem:(.+)\z/x;
    return _no_answer('it is no Sandrift server: ' . $response->status_line) if !$type;
    my $advice = $response->code == 401 ? '; set a valid sandrift-token-file' : q{};
    return { problem => $type, detail => $answer->{detail} . $advice };
}

sub _no_answer ($why) {
    return { problem => 'no-answer', detail => $why };
}

sub _url ($address) {
    my $host = qr/[\w.-]+|\[[[:xdigit:]:.]+\]/xa;
    my $url = checked(
        'address, such as https://192.0.2.11:8480',
        $address, qr{(?:https?://)?$host:\d+}xa
    );
    return $url =~ m{://}x ? $url : "https://$url";
}

1;
