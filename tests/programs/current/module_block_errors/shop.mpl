module Tax do
end
