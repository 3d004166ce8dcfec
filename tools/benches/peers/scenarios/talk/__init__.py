"""The talk of a company, on other chat servers."""
