// The question before the user signs out.

import { t } from "../../lib/language.js";
import { signOut } from "../../store/sign-out.js";
import { confirmed } from "../ui/dialog.js";
import { attempt } from "../ui/toast.js";

export async function askToSignOut() {
  const text = t("Your drafts and unsent messages in this browser are deleted.");
  if (!await confirmed({ title: t("Sign out?"), text, action: t("Sign out") })) return;

  const endPushes = () => import("../../install/push.js").then(({ unsubscribe }) => unsubscribe(), () => {});
  await attempt(signOut(endPushes));
}
