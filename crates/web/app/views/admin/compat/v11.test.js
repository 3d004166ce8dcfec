import assert from "node:assert/strict";
import { test } from "node:test";
import "../../../../tools/gateway.js";
import { hearCluster } from "../../../store/connection.js";
import { canKeepGuestsFromApps } from "./v11.js";

test("only a cluster that is known to be old cannot keep guests from apps", () => {
  for (const [version, can] of [[null, true], [11, false], [12, true]]) {
    hearCluster({ version });
    assert.equal(canKeepGuestsFromApps(), can);
  }
});
