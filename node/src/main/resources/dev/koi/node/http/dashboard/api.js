// Calls to the node that served the page, and the token that they carry.

const TOKEN_KEY = "koi-token";
const READ_TIMEOUT_MS = 4000;
const SERVICES_TIMEOUT_MS = 15000;
const ROLES = ["viewer", "operator", "admin"];

export class ApiError extends Error {
  /** @param {number} status 0 if no answer came @param {string} message */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** The role of the token; null until the node has said it. @type {Role | null} */
let role = null;

export function tokenRole() {
  return role;
}

export async function learnRole() {
  const token = sessionStorage.getItem(TOKEN_KEY);
  if (token === null || role !== null) return;
  const answer = await read("whoami");
  if (token === sessionStorage.getItem(TOKEN_KEY)) role = answer.role;
}

/** Whether the token is known to be too weak. The node checks each order anyway. @param {Role} needed */
export function lacksRole(needed) {
  return role !== null && ROLES.indexOf(role) < ROLES.indexOf(needed);
}

export function hasToken() {
  return sessionStorage.getItem(TOKEN_KEY) !== null;
}

/** @param {string | null} token */
export function setToken(token) {
  role = null;
  if (token === null) sessionStorage.removeItem(TOKEN_KEY);
  else sessionStorage.setItem(TOKEN_KEY, token);
}

/** Takes a token from `#token=…`, which browsers do not send, and removes it from the address bar. */
export function takeTokenFromAddress() {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (token) {
    setToken(token);
    history.replaceState(null, "", location.pathname);
  }
}

/** @template T @param {string} route @param {Record<string, string>} query @returns {Promise<T>} */
export function read(route, query = {}) {
  return call(`${route}?${new URLSearchParams(query)}`, { signal: AbortSignal.timeout(READ_TIMEOUT_MS) });
}

/**
 * A simulation waits until the services have said what they would lose.
 * @param {Record<string, string>} query @returns {Promise<Simulation>}
 */
export function simulate(query) {
  const all = new URLSearchParams({ ...query, timeoutMillis: `${SERVICES_TIMEOUT_MS}` });
  return call(`simulate?${all}`, { signal: AbortSignal.timeout(SERVICES_TIMEOUT_MS + READ_TIMEOUT_MS) });
}

/** @param {string} route @param {object} parameters @returns {Promise<{message: string}>} */
export function order(route, parameters) {
  return call(route, { method: "POST", body: JSON.stringify(parameters) });
}

/** @template T @param {string} route @param {RequestInit} options @returns {Promise<T>} */
async function call(route, options) {
  const token = sessionStorage.getItem(TOKEN_KEY);
  let response;
  let body;
  try {
    const headers = new Headers(token === null ? {} : { authorization: `Bearer ${token}` });
    response = await fetch(`v1/${route}`, { ...options, headers });
    body = await response.json();
  } catch (cause) {
    throw new ApiError(0, `The node does not answer (${cause}).`);
  }
  if (response.status === 401 && token === sessionStorage.getItem(TOKEN_KEY)) setToken(null);
  if (!response.ok) throw new ApiError(response.status, body.message);
  return body;
}
