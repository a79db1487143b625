"""A script that hosts a workflow."""

import meshc.importer

meshc.importer.install("shop")

from shop.refunds import approval, refund  # noqa: E402

run = refund.start("refund-17", 450)
run.signal(approval(), True)
print(run.result(60000))
print(refund.handle("refund-17").status().state)
