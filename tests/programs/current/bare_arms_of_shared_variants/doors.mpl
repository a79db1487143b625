pub type Door<T> do
  Open(T)
  Shut
end
