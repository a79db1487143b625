# Invoices. The Python call of a step runs in a worker process, so it does not delay any request.

@step
@python("invoice_page.render")
pub fn render(order :: String, items :: List<String>, cents :: Int) -> String

# The key is the id of the order, and the state is the HTML page.
@entity service Invoice do
  fn init(_order :: String) -> String? = None

  call Get() :: String? do |page|
    (page, page)
  end

  cast Save(page :: String, retention_ms :: Int) do |_old|
    Invoice.forget(Service.key(), after: retention_ms, timer: "forget")
    Some(page)
  end

  cast Forget() do |page|
    Service.delete()
    page
  end
end

# This is not a part of `pay`, whose failure would refund an order that has been placed.
@workflow pub fn issue_invoice(
  order :: String,
  items :: List<String>,
  cents :: Int,
  retention_ms :: Int
) do
  Invoice.save(order, render(order, items, cents), retention_ms)
end
