package io.sandrift.server.admin.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.sandrift.server.admin.http.connection.ClosingConnector;
import io.sandrift.server.admin.http.connection.RequestLimiter;
import io.sandrift.server.admin.http.connection.RequestLimits;
import io.sandrift.volume.files.LocalToken;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.jspecify.annotations.Nullable;

/**
 * The admin API's HTTP server: listens, authenticates callers, and passes each request to the
 * {@link AdminResource} that owns its route.
 *
 * <p>{@link #start} and {@link #close} are called by the node; everything else runs on Jetty's
 * threads.
 */
public final class AdminServer implements AutoCloseable {

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  private final InetSocketAddress address;
  private final @Nullable SSLContext tls;
  private final RequestAuthenticator authenticator;
  private final MutationHandler changes;
  private final AdminRoutes routes = new AdminRoutes();

  /** The query parameters that each described route takes. */
  private final Map<AdminRoutes.Route, Set<String>> parameters;

  private final RequestLimiter limiter;
  private final Javalin http;
  private volatile HttpConfiguration protocol = new HttpConfiguration();

  /**
   * @param address where to listen; port 0 is any free one
   * @param tls the server's certificate and key; null to speak plain HTTP
   * @param audit where changes are recorded
   * @param server this server's id, for the audit log
   * @param resources what it answers, besides {@code /v1} itself
   */
  public AdminServer(
      InetSocketAddress address,
      @Nullable SSLContext tls,
      RequestAuthenticator authenticator,
      AuditLog audit,
      String server,
      RequestLimits limits,
      List<AdminResource> resources) {
    this(
        address,
        tls,
        authenticator,
        new MutationHandler(audit::record, server, InstantSource.system()),
        limits,
        resources);
  }

  AdminServer(
      InetSocketAddress address,
      @Nullable SSLContext tls,
      RequestAuthenticator authenticator,
      MutationHandler changes,
      RequestLimits limits,
      List<AdminResource> resources) {
    this.address = Objects.requireNonNull(address);
    this.tls = tls;
    this.authenticator = authenticator;
    this.changes = changes;
    this.limiter = new RequestLimiter(limits);
    ApiResource api = new ApiResource();
    List<AdminResource> all = new ArrayList<>(resources);
    all.add(api);
    all.forEach(resource -> resource.routes(routes));
    ObjectNode description = OpenApi.assemble(all, routes.all());
    api.complete(routes, description);
    this.parameters = OpenApi.parameters(description, routes.all());
    this.http = Javalin.create(this::configure);
  }

  /**
   * Begins to listen.
   *
   * @throws IOException if the address is taken or isn't this machine's
   */
  public void start() throws IOException {
    try {
      http.start();
    } catch (RuntimeException e) {
      http.stop();
      throw new IOException(
          "the admin API can't listen at "
              + address.getHostString()
              + ":"
              + address.getPort()
              + " ("
              + rootCause(e)
              + "); stop what listens there, or choose another admin address",
          e);
    }
  }

  /**
   * Listens at one more address, until the result is closed. Any thread, after {@link #start}.
   *
   * @param keys null to speak plain HTTP
   */
  public Closeable listenAlso(InetSocketAddress at, @Nullable SSLContext keys) throws IOException {
    if (address.getAddress().isAnyLocalAddress() && at.getPort() == port()) {
      return () -> {};
    }
    ServerConnector connector = connector(http.jettyServer().server(), at, keys);
    limiter.watchAdded(connector);
    connector.open();
    LifeCycle.start(connector);
    return () -> LifeCycle.stop(connector);
  }

  /** The port that it listens on. */
  public int port() {
    return http.port();
  }

  /** Stops listening; requests in flight are aborted. May be called twice. */
  @Override
  public void close() {
    http.stop();
  }

  private void configure(JavalinConfig config) {
    config.startup.showJavalinBanner = false;
    config.startup.showOldJavalinVersionWarning = false;
    config.startup.startupWatcherEnabled = false;
    config.http.prefer405over404 = true;
    config.http.maxRequestSize = AdminRoutes.MAX_BODY_BYTES;
    config.jetty.threadPool = limiter.threads();
    config.jetty.addConnector(
        (server, httpConfiguration) -> {
          httpConfiguration.setSendServerVersion(false);
          protocol = httpConfiguration;
          ServerConnector connector = connector(server, address, tls);
          limiter.watch(connector);
          return connector;
        });
    config.jetty.modifyServer(
        server -> {
          limiter.install(server);
          server.setStopTimeout(0);
          server.setErrorHandler(new JettyErrorHandler());
        });
    config.routes.before(authenticator::admit);
    for (AdminRoutes.Route route : routes.all()) {
      config.routes.addHttpHandler(
          HandlerType.findOrCreate(route.method()), route.path(), context -> serve(context, route));
      if (route.method().equals("GET")) {
        // HEAD gets the same response as GET; Jetty sends only the headers.
        config.routes.addHttpHandler(
            HandlerType.HEAD, route.path(), context -> serve(context, route));
      }
    }
    ExceptionHandlers.install(config);
  }

  private void serve(Context context, AdminRoutes.Route route) throws Exception {
    Exchange exchange;
    try {
      exchange =
          new Exchange(context, authenticator.caller(context, route.rule()), authenticator, route);
    } catch (Problem problem) {
      if (context.res().containsHeader(LocalToken.HEADER)) {
        // The caller only asks for the token's file. It repeats the request, which is audited.
        throw problem;
      }
      Exchange refused =
          new Exchange(context, authenticator.refusedCaller(context), authenticator, route);
      if (route.changes()) {
        changes.refused(refused, problem);
      } else if (problem.status() == 401 && context.header("Authorization") != null) {
        changes.refusedToken(refused, problem);
      }
      throw problem;
    }
    AdminRoutes.Endpoint endpoint = strict(route);
    if (route.changes()) {
      changes.carryOut(exchange, endpoint);
    } else {
      endpoint.answer(exchange);
    }
  }

  /**
   * Wraps the route's endpoint to refuse requests outside the caller's scope, and query parameters
   * that its description doesn't list.
   */
  private AdminRoutes.Endpoint strict(AdminRoutes.Route route) {
    Set<String> known = parameters.get(route);
    return exchange -> {
      ScopeCheck.requireRoute(exchange, route.rule());
      if (known != null) {
        exchange.expectParameters(known);
      }
      route.endpoint().answer(exchange);
    };
  }

  private ServerConnector connector(
      Server server, InetSocketAddress at, @Nullable SSLContext keys) {
    ServerConnector connector = newConnector(server, new HttpConfiguration(protocol), keys);
    connector.setHost(at.getHostString());
    connector.setPort(at.getPort());
    connector.setIdleTimeout(IDLE_TIMEOUT.toMillis());
    return connector;
  }

  private static ServerConnector newConnector(
      Server server, HttpConfiguration configuration, @Nullable SSLContext tls) {
    configuration.getCustomizers().removeIf(SecureRequestCustomizer.class::isInstance);
    HttpConnectionFactory plain = new HttpConnectionFactory(configuration);
    if (tls == null) {
      return new ClosingConnector(server, plain);
    }
    // One certificate serves every name and address. Checking it is up to the client, and
    // probes don't check.
    configuration.addCustomizer(new SecureRequestCustomizer(false));
    SslContextFactory.Server factory = new SslContextFactory.Server();
    factory.setSslContext(tls);
    factory.setIncludeProtocols("TLSv1.3", "TLSv1.2");
    return new ClosingConnector(
        server, new SslConnectionFactory(factory, plain.getProtocol()), plain);
  }

  private static Throwable rootCause(Throwable thrown) {
    Throwable cause = thrown;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }
}
