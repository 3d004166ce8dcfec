// Tests each way from this browser to a gateway's calls: UDP, TCP, the web port, and a TURN server.

import { request } from "../../api/client.js";
import { t } from "../../lib/language.js";
/** @import { TestAnswer } from "../../api/types.js" */

/** @typedef {"udp" | "tcp" | "web" | "turn"} Way */
/** @typedef {TestAnswer & { ms: number | null }} Probe `ms` is null if nothing came back */
/** @typedef {{ udp: Probe, tcp: Probe, web?: Probe, turn?: Probe }} Probes */

const WAIT_S = 5;

/** The answer without the candidates of other ways. A relay calls the UDP port. @param {string} response @param {Way} way */
function narrowed(response, way) {
  const wanted = way === "turn" ? "udp" : way;
  const wayOf = (/** @type {string} */ line) =>
    line.startsWith("a=candidate:web") ? "web" : line.split(" ")[2].toLowerCase();
  return response.split("\r\n").filter((line) => !line.startsWith("a=candidate:") || wayOf(line) === wanted).join(
    "\r\n",
  );
}

/** @param {string} server @param {Way} way @returns {Promise<Probe>} */
async function probe(server, way) {
  const peer = new RTCPeerConnection({ iceTransportPolicy: way === "turn" ? "relay" : "all" });
  let timer;
  try {
    const channel = peer.createDataChannel("", { negotiated: true, id: 0 });
    const offer = await peer.createOffer();
    /** @type {TestAnswer} */
    const found = await request("POST", "/v1/calls/test", { server, offer: offer.sdp }, { attempts: 1 });

    try {
      if (way === "turn") peer.setConfiguration({ ...peer.getConfiguration(), iceServers: found.ice_servers });
    } catch {
      return { ...found, ms: null }; // This browser refuses an address.
    }
    await peer.setLocalDescription(offer);
    await peer.setRemoteDescription({ type: "answer", sdp: narrowed(found.answer, way) });

    const begun = performance.now();
    const ms = await new Promise((resolve) => {
      channel.onopen = () => resolve(Math.round(performance.now() - begun));
      timer = setTimeout(resolve, 1_000 * WAIT_S, null);
    });
    return { ...found, ms };
  } finally {
    clearTimeout(timer);
    peer.close();
  }
}

/** Tries the ways in turn, as a person has one seat for tests. @param {string} server @returns {Promise<Probes>} */
export async function probeAll(server) {
  const udp = await probe(server, "udp");
  const tcp = await probe(server, "tcp");
  const web = udp.web_addresses?.length ? await probe(server, "web") : undefined;
  const turn = udp.ice_servers?.length ? await probe(server, "turn") : undefined;
  return { udp, tcp, web, turn };
}

/** @param {string[]} addresses */
const portOf = (addresses) => addresses[0]?.split(":").at(-1) ?? "";

/** @param {string} address `ip:port` */
const isPrivate = (address) =>
  /^(10|127|192\.168|172\.(1[6-9]|2\d|3[01])|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\.|^\[(::1\]|f[cde])/.test(address);

/** @param {...(string | boolean)} all */
const sentences = (...all) => all.filter(Boolean).join(" ");

/** @typedef {{ title: string, result: string, isGood: boolean, text: string }} Finding */

/** @param {string} title @param {Probe} probe @param {string} good @param {string} remedy @returns {Finding} */
const finding = (title, { ms }, good, remedy) => ({
  title,
  isGood: ms !== null,
  result: ms === null ? t("No answer") : t("Reached in {ms} ms", { ms }),
  text: ms === null ? remedy : good,
});

/** The lines for networks that block the port for calls. @param {Probes} probes @returns {Finding[]} */
function detours({ udp, web, turn }) {
  const findings = [];
  if (web) {
    findings.push(finding(
      t("Web port {port}: through firewalls", { port: portOf(udp.web_addresses ?? []) }),
      web,
      t("For networks that allow only this port. A firewall that inspects TLS needs a TURN server."),
      t("A proxy, or a firewall that inspects TLS, may block this way. Check the setting calls.web_addresses, or use a TURN server."),
    ));
  }

  if (turn) {
    const remedy = t(
      "Check the settings calls.turn_urls and calls.turn_secret_file. The TURN server must reach UDP port {port}.",
      { port: portOf(udp.addresses) },
    );
    findings.push(finding(t("TURN server"), turn, "", remedy));
  } else if (!web) {
    const text = t(
      "The web port carries no calls here. People whose network allows only that port need the setting calls.turn_urls.",
    );
    findings.push({ title: t("TURN server"), isGood: false, result: t("Not set up|a server"), text });
  }
  return findings;
}

/** The verdict, and one line for the address and for each way. @param {Probes} probes */
export function judge(probes) {
  const { udp, tcp } = probes;
  const { addresses, in_container: isInContainer } = udp;
  const port = portOf(addresses);
  const isReached = Object.values(probes).some((one) => one && one.ms !== null);
  const doubt = addresses.every(isPrivate)
    ? t(
      "That works only inside the server's own network. For people outside it, put the public address into the setting calls.addresses.",
    )
    : isReached
    ? ""
    : t("If that is not this machine, as behind a proxy, put the right address into the setting calls.addresses.");
  const remedy = (/** @type {Way} */ way) =>
    sentences(
      t("Nothing came back in {seconds} s. Open this port in the firewall.", { seconds: WAIT_S }),
      isInContainer &&
        t("The server runs in a container: with Docker, add {option}.", { option: `-p ${port}:${port}/${way}` }),
    );

  const address = {
    title: t("The address for calls"),
    isGood: isReached,
    result: isReached ? t("Reached") : t("Not reached"),
    text: sentences(t("Browsers are told to call {addresses}.", { addresses: addresses.join(", ") }), doubt),
  };
  return {
    verdict: udp.ms !== null
      ? t("Calls work")
      : isReached
      ? t("Calls work, but only over the fallback")
      : t("Calls do not work"),
    findings: [
      address,
      finding(t("UDP port {port}: the best sound", { port }), udp, "", remedy("udp")),
      finding(
        t("TCP port {port}: the fallback", { port }),
        tcp,
        t("For networks that block UDP. Sound may stutter on a busy one."),
        remedy("tcp"),
      ),
      ...detours(probes),
    ],
  };
}
