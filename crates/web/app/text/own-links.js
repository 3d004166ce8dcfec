// Recognizes links to this server.

const SCREEN = /^\/(c|search|files|stars|inbox|threads|later|people|channels)([/?#]|$)/;
const MESSAGE = /^\/c\/[^/?#]+\/(\d{10}\.\d{6})\/?(\?|#|$)/;

/** The path of a link to one of the web app's screens. @param {string} href @param {string[]} servers their addresses */
export function ownPath(href, servers) {
  return servers.filter((server) => href.startsWith(server))
    .map((server) => href.slice(server.length - Number(server.endsWith("/"))))
    .find((path) => SCREEN.test(path));
}

/** The message at which a path opens. @param {string} path */
export const linkedId = (path) =>
  (path.startsWith("/c/") && /[?&]reply=(\d{10}\.\d{6})(&|#|$)/.exec(path) || MESSAGE.exec(path))?.[1];
