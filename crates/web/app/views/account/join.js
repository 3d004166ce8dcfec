// The screen behind the team's join link: `/join#code`.

import { askOverHttp } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { route } from "../../store/router.js";
import { Join } from "./invitation.js";
import { SignIn } from "./sign-in.js";
import { rules } from "./single-sign-on.js";
import { Welcome } from "./welcome.js";

export function JoinTeam() {
  // A link at the end of a sentence often takes the full stop with it.
  const code = route.value.hash.replace(/\W+$/, "");
  const [dead, setDead] = useState("");
  useEffect(() => {
    askOverHttp("POST", "/v1/team/join-link/check", { body: { code } })
      .then(({ body }) => body.code === "dead_link" && setDead(code), () => {});
  }, [code]);
  if (rules().passwords !== "on") return h(SignIn, null);
  if (code && code !== dead) return h(Join, { code });
  const text = t("It has expired, is used up, or was not copied in full. Ask an admin for a new one.");
  return h(
    Welcome,
    { title: t("This link does not work"), text },
    h("a", { class: "button l", href: "/" }, t("Sign in")),
  );
}
