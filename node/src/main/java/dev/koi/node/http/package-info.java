/**
 * The HTTP API, the health checks and the dashboard. {@link dev.koi.node.http.HttpService} starts
 * them. Only {@code HttpServer} and {@code HttpConnection} know the server library; {@code
 * HttpRouter} decides what a call may do. All of it runs on one thread of normal priority that
 * never waits.
 */
@NullMarked
package dev.koi.node.http;

import org.jspecify.annotations.NullMarked;
